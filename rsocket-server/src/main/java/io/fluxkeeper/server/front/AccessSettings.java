package io.fluxkeeper.server.front;

import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.Set;

/**
 * This peer's authentication and authorization settings.
 *
 * @param operators the identities that bypass all ACLs
 * @param plain whether users may authenticate from other machines over unencrypted connections
 * @param required a client must authenticate with one of these schemes before any request; empty to allow anonymous
 *     clients
 * @param strict false to reveal to ZooKeeper clients all that ZooKeeper reveals
 * @param readOnlyMode whether clients may ask for stale reads while this peer has no quorum
 */
public record AccessSettings(
        Set<Identity> operators, boolean plain, Set<String> required, boolean strict, boolean readOnlyMode) {
    /** The default settings. */
    public static final AccessSettings DEFAULT = new AccessSettings(Set.of(), false, Set.of());

    public AccessSettings {
        operators = Set.copyOf(operators);
        required = Set.copyOf(required);
    }

    public AccessSettings(Set<Identity> operators, boolean plain, Set<String> required) {
        this(operators, plain, required, true, false);
    }

    /** Whether a client with these identities meets the authentication requirement. */
    public boolean admits(List<Identity> identities) {
        return required.isEmpty()
                || identities.stream()
                        .anyMatch(identity -> identity.equals(Identity.SUPER) || required.contains(identity.scheme()));
    }

    /** Whether these settings reserve administration for operators. */
    public boolean isRestricted() {
        return !operators.isEmpty() || !required.isEmpty();
    }
}
