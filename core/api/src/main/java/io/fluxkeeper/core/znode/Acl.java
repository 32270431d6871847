package io.fluxkeeper.core.znode;

/**
 * One entry of a znode's access control list (ACL). {@link AccessRules} evaluates it.
 *
 * @param permissions a bit mask: read 1, write 2, create 4, delete 8, admin 16. As in ZooKeeper, 0 grants nothing
 * @param identity the identity that is granted the permissions
 */
public record Acl(int permissions, Identity identity) {
    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;
    public static final int ALL = 31;

    /** The permission letters in ZooKeeper's order, parallel to {@link #BITS}. */
    private static final String LETTERS = "cdrwa";

    private static final int[] BITS = {CREATE, DELETE, READ, WRITE, ADMIN};

    /** Grants all permissions to everyone. */
    public static final Acl OPEN = new Acl(ALL, Identity.ANYONE);

    public Acl {
        if (identity == null) {
            throw new IllegalArgumentException("required field 'identity' is missing");
        }
        if (permissions < 0 || permissions > ALL) {
            throw new IllegalArgumentException("ACL permissions must be a bit mask from 0 to 31, not " + permissions);
        }
    }

    /** Formats the entry as {@code SCHEME:ID:PERMISSIONS}, as in ZooKeeper's command line. */
    public String text() {
        StringBuilder text = new StringBuilder()
                .append(identity.scheme())
                .append(':')
                .append(identity.id())
                .append(':');
        for (int i = 0; i < BITS.length; i++) {
            if ((permissions & BITS[i]) != 0) {
                text.append(LETTERS.charAt(i));
            }
        }
        return text.toString();
    }

    /** Returns the permission bit for a letter, or 0 if the letter is unknown. */
    public static int permissionOf(char letter) {
        int index = LETTERS.indexOf(letter);
        return index < 0 ? 0 : BITS[index];
    }

    /** Returns a copy with the password digest masked, for clients that may not change the ACL. */
    public Acl withoutSecret() {
        return new Acl(permissions, identity.withoutSecret());
    }

    /** Returns the name of a single permission, such as {@code READ}. */
    public static String nameOf(int permission) {
        return switch (permission) {
            case READ -> "READ";
            case WRITE -> "WRITE";
            case CREATE -> "CREATE";
            case DELETE -> "DELETE";
            case ADMIN -> "ADMIN";
            default -> throw new IllegalArgumentException("unknown ACL permission bit: " + permission);
        };
    }
}
