package io.fluxkeeper.server.zookeeper.sasl;

import io.fluxkeeper.core.znode.Identity;
import org.jspecify.annotations.Nullable;

/**
 * The result of evaluating one token.
 *
 * @param refused whether authentication has failed
 * @param answer the token to send back; null for none, which ends a Kerberos exchange
 * @param identity the authenticated identity; null until the exchange has succeeded
 */
public record SaslStep(
        boolean refused, byte @Nullable [] answer, @Nullable Identity identity) {
    static final SaslStep REFUSED = new SaslStep(true, null, null);
}
