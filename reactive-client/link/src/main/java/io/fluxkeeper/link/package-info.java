/**
 * What connections between peers and those to clients have in common: looking up a host, trying several addresses side
 * by side, and noticing that the other end is gone. Uses RSocket and Netty, and nothing of Fluxkeeper. Start with
 * {@link io.fluxkeeper.link.LinkTransport} for the end that dials, and {@link io.fluxkeeper.link.LiveConnection} for
 * both.
 */
@NullMarked
package io.fluxkeeper.link;

import org.jspecify.annotations.NullMarked;
