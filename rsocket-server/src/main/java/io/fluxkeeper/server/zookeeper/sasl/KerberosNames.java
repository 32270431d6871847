package io.fluxkeeper.server.zookeeper.sasl;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Shortens Kerberos principals to the names used in ACLs, as ZooKeeper does.
 *
 * @param realm the only realm whose names are shortened; the same short name in another realm is a different user
 * @param withoutHost whether {@code hbase/host1@REALM} becomes {@code hbase@REALM}
 * @param withoutRealm whether {@code anna@REALM} becomes {@code anna}
 */
record KerberosNames(String realm, boolean withoutHost, boolean withoutRealm) {
    /**
     * Matches a principal of the form {@code name[/host]@REALM}. Backslashes are not allowed, because an escaped {@code
     * /} or {@code @} could make one principal look like another.
     */
    private static final Pattern NAME = Pattern.compile("([^/@\\\\]+)(/[^/@\\\\]+)?(@[^/@\\\\]+)");

    /** Returns the principal's name in ACLs, or null if the principal is not of the form {@code name[/host]@REALM}. */
    @Nullable String aclName(String principal) {
        Matcher name = NAME.matcher(principal);
        if (!name.matches()) {
            return null;
        }
        if (!name.group(3).substring(1).equals(realm)) {
            return principal;
        }
        String host = name.group(2);
        return name.group(1) + (withoutHost || host == null ? "" : host) + (withoutRealm ? "" : name.group(3));
    }
}
