package io.fluxkeeper.core.znode;

/**
 * One line of a znode's access control list; {@link AccessRules} says what it allows.
 *
 * @param permissions the sum of read 1, write 2, create 4, delete 8, admin 16; 0 allows nothing, as in ZooKeeper, and is there
 *     from {@link io.fluxkeeper.core.SemanticsVersion#ACCESS_CONTROL} on
 * @param identity whom it allows
 */
public record Acl(int permissions, Identity identity) {
    public static final int READ = 1;
    public static final int WRITE = 2;
    public static final int CREATE = 4;
    public static final int DELETE = 8;
    public static final int ADMIN = 16;
    public static final int ALL = 31;

    /** In the order in which ZooKeeper's users know them, each for the bit of the same place. */
    private static final String LETTERS = "cdrwa";

    private static final int[] BITS = {CREATE, DELETE, READ, WRITE, ADMIN};

    /** Everybody may do everything. */
    public static final Acl OPEN = new Acl(ALL, Identity.ANYONE);

    public Acl {
        if (identity == null) {
            throw new IllegalArgumentException("identity is missing");
        }
        if (permissions < 0 || permissions > ALL) {
            throw new IllegalArgumentException("permissions are a sum of 1, 2, 4, 8 and 16, not " + permissions);
        }
    }

    /** {@code SCHEME:ID:PERMISSIONS}, as ZooKeeper's users write it. */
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

    /** The permission with that letter; 0 if there is none. */
    public static int permissionOf(char letter) {
        int place = LETTERS.indexOf(letter);
        return place < 0 ? 0 : BITS[place];
    }

    /** For those who may not change it: of a digest, the name alone. */
    public Acl withoutSecret() {
        return new Acl(permissions, identity.withoutSecret());
    }

    /** Of one permission, as people write it. */
    public static String nameOf(int permission) {
        return switch (permission) {
            case READ -> "READ";
            case WRITE -> "WRITE";
            case CREATE -> "CREATE";
            case DELETE -> "DELETE";
            case ADMIN -> "ADMIN";
            default -> throw new IllegalArgumentException("no permission: " + permission);
        };
    }
}
