package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A minimal reference model of access control: compares every ACL entry with every identity of the client, and
 * addresses as strings of bits.
 *
 * @param who the client's authenticated identities
 * @param enforced whether ACLs are enforced
 * @param configClosed whether {@code /zookeeper/config} is read-only for clients, even without enforcement
 */
public record NaiveAccess(List<Identity> who, boolean enforced, boolean configClosed) {
    /** The unrestricted access of the ensemble itself. */
    public static final NaiveAccess ALL = new NaiveAccess(List.of(Identity.SUPER), true, true);

    private static final String CONFIG = "/zookeeper/config";

    /**
     * Whether the ACL would allow the access if it were enforced.
     *
     * @param permissions a mask, of which any one permission is sufficient
     */
    public boolean isListed(@Nullable List<Acl> acl, int permissions) {
        if (acl == null || acl.isEmpty() || who.contains(Identity.SUPER)) {
            return true;
        }
        return acl.stream().anyMatch(line -> (line.permissions() & permissions) > 0 && means(line.identity()));
    }

    /** Whether the access is allowed under the current enforcement setting. */
    public boolean may(@Nullable List<Acl> acl, int permissions) {
        return !enforced || isListed(acl, permissions);
    }

    /** Whether this is the znode that only the ensemble itself may write. */
    boolean isConfig(String path) {
        return configClosed && path.equals(CONFIG);
    }

    private boolean means(Identity listed) {
        if (listed.scheme().equals("world")) {
            return true;
        }
        for (Identity known : who) {
            boolean same = known.scheme().equals(listed.scheme());
            if (same && (known.id().equals(listed.id()) || known.scheme().equals("ip") && isIn(listed, known))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isIn(Identity network, Identity address) {
        String[] parts = network.id().split("/");
        String bits = bits(parts[0]);
        String first = parts.length == 1 ? bits : bits.substring(0, Integer.parseInt(parts[1]));
        String all = bits(address.id());
        return all.length() == bits.length() && all.startsWith(first);
    }

    /** The bits of an address given in full, as four decimal or eight hexadecimal numbers. */
    private static String bits(String address) {
        boolean four = address.contains(".");
        StringBuilder bits = new StringBuilder();
        for (String part : address.split(four ? "\\." : ":")) {
            String binary = Integer.toBinaryString(Integer.parseInt(part, four ? 10 : 16));
            bits.append("0".repeat((four ? 8 : 16) - binary.length())).append(binary);
        }
        return bits.toString();
    }

    /** The ACL as stored: {@code auth} is expanded to the writer's identities, and duplicates are removed. */
    public @Nullable List<Acl> stored(@Nullable List<Acl> written) {
        if (written == null) {
            return null;
        }
        List<Acl> stored = new ArrayList<>();
        for (Acl line : written) {
            List<Identity> means = line.identity().scheme().equals("auth") ? proved() : List.of();
            for (Identity each : means.isEmpty() ? List.of(line.identity()) : means) {
                Acl one = new Acl(line.permissions(), each);
                if (!stored.contains(one)) {
                    stored.add(one);
                }
            }
        }
        return stored;
    }

    /** Whether a new ACL is invalid; covers only the ACLs that a test's {@code lists} generates. */
    public boolean isInvalid(@Nullable List<Acl> written) {
        return written != null
                && (written.isEmpty()
                        || written.stream()
                                .anyMatch(line -> line.identity().scheme().equals("auth") && proved().isEmpty()
                                        || line.identity().scheme().equals("unheard-of")));
    }

    private List<Identity> proved() {
        return who.stream()
                .filter(identity -> List.of("digest", "sasl", "x509").contains(identity.scheme()))
                .toList();
    }
}
