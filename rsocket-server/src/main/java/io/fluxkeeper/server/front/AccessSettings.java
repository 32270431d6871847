package io.fluxkeeper.server.front;

import io.fluxkeeper.core.znode.Identity;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * This peer's authentication and authorization settings.
 *
 * @param operators the identities that bypass all ACLs
 * @param plain whether users may authenticate from other machines over unencrypted connections
 * @param required a client must authenticate with one of these schemes before any request; empty to allow anonymous
 *     clients
 * @param strict false to let ZooKeeper clients see and delete all that ZooKeeper lets them
 * @param readOnlyMode whether clients may ask for stale reads while this peer has no quorum
 * @param secret the file with the ensemble's secret; null if there is none
 * @param insecure the ports that need not be encrypted and authenticated
 */
public record AccessSettings(
        Set<Identity> operators,
        boolean plain,
        Set<String> required,
        boolean strict,
        boolean readOnlyMode,
        @Nullable Path secret,
        Set<PortKind> insecure) {
    /** The schemes that keep strangers out. Every client has an {@code ip} identity and can make up a {@code digest} identity. */
    public static final Set<String> AUTHENTICATING_SCHEMES = Set.of("user", "sasl", "x509");

    /** The default settings. */
    public static final AccessSettings DEFAULT = new AccessSettings(Set.of(), false, Set.of());

    public AccessSettings {
        operators = Set.copyOf(operators);
        required = Set.copyOf(required);
        insecure = Set.copyOf(insecure);
    }

    public AccessSettings(Set<Identity> operators, boolean plain, Set<String> required) {
        this(operators, plain, required, true, false, null, Set.of());
    }

    public boolean isInsecure(PortKind port) {
        return insecure.contains(port);
    }

    /** The schemes of which a client at this port must use one, unless it is an operator; empty if it may be anonymous. */
    public Set<String> requiredAt(PortKind port) {
        return required.isEmpty() && secret != null && !isInsecure(port) ? AUTHENTICATING_SCHEMES : required;
    }

    /** Whether a client with these identities meets the port's authentication requirement. */
    public boolean admits(PortKind port, List<Identity> identities) {
        Set<String> schemes = requiredAt(port);
        if (schemes.isEmpty()) {
            return true;
        }
        for (Identity identity : identities) {
            if (identity.equals(Identity.SUPER) || schemes.contains(identity.scheme())) {
                return true;
            }
        }
        return false;
    }

    /** Whether these settings reserve administration for operators. */
    public boolean isRestricted() {
        return !operators.isEmpty() || !required.isEmpty();
    }
}
