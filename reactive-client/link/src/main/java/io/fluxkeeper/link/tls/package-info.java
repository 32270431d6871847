/** TLS contexts for clients and servers, loaded from PEM files and key stores. */
@NullMarked
package io.fluxkeeper.link.tls;

import org.jspecify.annotations.NullMarked;
