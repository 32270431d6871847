/** TLS from files, for clients and servers: certificates and keys in the forms in which people have them. */
@NullMarked
package io.fluxkeeper.link.tls;

import org.jspecify.annotations.NullMarked;
