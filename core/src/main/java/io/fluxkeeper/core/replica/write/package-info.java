/** The write path: validation and admission, forwarding to the leader, and the response. */
@NullMarked
package io.fluxkeeper.core.replica.write;

import org.jspecify.annotations.NullMarked;
