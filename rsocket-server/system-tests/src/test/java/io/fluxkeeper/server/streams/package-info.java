/** End-to-end stream tests: real peers and clients in one process, over connections that can be cut or blocked. */
@NullMarked
package io.fluxkeeper.server.streams;

import org.jspecify.annotations.NullMarked;
