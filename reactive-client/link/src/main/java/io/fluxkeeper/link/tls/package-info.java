/** TLS contexts for clients and servers, loaded from PEM certificates and keys in the common formats. */
@NullMarked
package io.fluxkeeper.link.tls;

import org.jspecify.annotations.NullMarked;
