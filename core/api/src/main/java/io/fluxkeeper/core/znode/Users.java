package io.fluxkeeper.core.znode;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Defines where user accounts are stored: one znode per user, holding an {@link Account} that only operators can read
 * and write. An ACL entry that names a user applies for as long as that user exists.
 */
public final class Users {
    public static final String PATH = "/zookeeper/users";

    /** The scheme of user identities. */
    public static final String SCHEME = "user";

    /**
     * An authentication scheme for people who type {@code NAME:PASSWORD}. It gives that {@code digest} identity. If a user has the name, it
     * also logs in as that user, and so fails for a wrong password.
     */
    public static final String PASSWORD_SCHEME = "password";

    /** An identity that no client can authenticate as. */
    private static final Identity NOBODY = new Identity("super", "users");

    /** The ACL of all account znodes. It applies even if ACLs are not enforced. */
    public static final List<Acl> ACL = List.of(new Acl(Acl.ALL, NOBODY));

    /** Valid user names. They need no escaping in a path, a credential, a configuration file or a log. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}");

    private Users() {}

    /** Whether the path is {@link #PATH} or below it. */
    public static boolean isWithin(String path) {
        return path.startsWith(PATH) && (path.length() == PATH.length() || path.charAt(PATH.length()) == '/');
    }

    /** Returns the path of the user's account, which need not exist. */
    public static String pathOf(String name) {
        return PATH + "/" + name;
    }

    /** Returns the user name for an account path, or null if the path is not below {@link #PATH}. */
    public static @Nullable String nameAt(String path) {
        return isWithin(path) && path.length() > PATH.length() ? path.substring(PATH.length() + 1) : null;
    }

    /** Returns an error message, or null if the name is valid. */
    public static @Nullable String validateName(String name) {
        return NAME.matcher(name).matches()
                ? null
                : "a user name must have 1 to 64 characters (A-Z, a-z, 0-9, _ . @ -) and must not start with . @ or -";
    }

    /** Whether this is the ACL of account znodes, which applies even if ACLs are not enforced. */
    static boolean isAccountAcl(List<Acl> acl) {
        return acl.size() == 1 && acl.get(0).identity().equals(NOBODY);
    }
}
