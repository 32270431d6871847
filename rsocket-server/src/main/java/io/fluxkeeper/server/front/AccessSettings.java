package io.fluxkeeper.server.front;

import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.Set;

/**
 * Whom this peer lets in, and as whom.
 *
 * @param operators whom no access control list holds back
 * @param plain whether users may prove who they are from other machines without encryption
 * @param required schemes of which a client has to prove one before it may do anything; empty for none
 */
public record AccessSettings(Set<Identity> operators, boolean plain, Set<String> required) {
    /** What a peer does by default. */
    public static final AccessSettings DEFAULT = new AccessSettings(Set.of(), false, Set.of());

    public AccessSettings {
        operators = Set.copyOf(operators);
        required = Set.copyOf(required);
    }

    /** Whether a client that has proved to be all that may do anything here. */
    public boolean letsIn(List<Identity> proved) {
        return required.isEmpty()
                || proved.stream()
                        .anyMatch(identity -> identity.equals(Identity.SUPER) || required.contains(identity.scheme()));
    }

    /** Whether these settings reserve administration for operators. */
    public boolean isRestricted() {
        return !operators.isEmpty() || !required.isEmpty();
    }
}
