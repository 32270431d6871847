package io.fluxkeeper.core.znode;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where the ensemble keeps its users: a znode each, with an {@link Account}, which operators alone read and write. Access
 * control lists may name a user, and do so for as long as it exists.
 */
public final class Users {
    public static final String PATH = "/zookeeper/users";

    /** Of their identities. */
    public static final String SCHEME = "user";

    /** Nobody has it, since it stands for no proof. */
    private static final Identity NOBODY = new Identity("super", "users");

    /** Of all znodes there. It counts even where lists are not enforced. */
    public static final List<Acl> ACL = List.of(new Acl(Acl.ALL, NOBODY));

    /** What can stand in a path, before a colon, in a configuration and in a log, and looks the same in all of them. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}");

    private Users() {}

    /** Whether the znode holds users, or is one of them. */
    public static boolean isWithin(String path) {
        return path.startsWith(PATH) && (path.length() == PATH.length() || path.charAt(PATH.length()) == '/');
    }

    /** Where the account of that name is, if there is one. */
    public static String pathOf(String name) {
        return PATH + "/" + name;
    }

    /** Of the account at that path; null when none can be there. */
    public static @Nullable String nameAt(String path) {
        return isWithin(path) && path.length() > PATH.length() ? path.substring(PATH.length() + 1) : null;
    }

    /** In one sentence; null for nothing. */
    public static @Nullable String whatIsWrongWithName(String name) {
        return NAME.matcher(name).matches()
                ? null
                : "the name of a user has 1 to 64 letters of A-Z and a-z, digits, and _ . @ -, and begins with none of the"
                        + " last three";
    }

    /** Whether a list counts even where lists are not enforced. */
    static boolean isClosed(List<Acl> acl) {
        return acl.size() == 1 && acl.get(0).identity().equals(NOBODY);
    }
}
