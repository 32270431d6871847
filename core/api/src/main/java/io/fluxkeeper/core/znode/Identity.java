package io.fluxkeeper.core.znode;

/**
 * A client's identity under one authentication scheme; ZooKeeper's {@code Id}.
 *
 * @param scheme such as {@code world}, {@code digest} or {@code x509}
 * @param id the identity within that scheme
 */
public record Identity(String scheme, String id) {
    /** Matches every client. */
    public static final Identity ANYONE = new Identity("world", "anyone");

    /** The superuser, to whom no ACL applies: an operator or the ensemble itself. */
    public static final Identity SUPER = new Identity("super", "");

    public Identity {
        if (scheme == null || id == null) {
            throw new IllegalArgumentException(
                    "required identity field '" + (scheme == null ? "scheme" : "id") + "' is missing");
        }
        if (!isText(scheme) || !isText(id)) {
            throw new IllegalArgumentException(
                    "an identity's scheme and id must not contain unpaired surrogates (invalid Unicode)");
        }
    }

    /**
     * Returns a copy in which the password hash of a {@code digest} identity is masked. An attacker who saw the hash
     * could guess the password offline.
     */
    public Identity withoutSecret() {
        int colon = id.indexOf(':');
        return scheme.equals("digest") && colon >= 0 ? new Identity(scheme, id.substring(0, colon + 1) + "x") : this;
    }

    /**
     * Whether the string has no unpaired surrogates. UTF-8 cannot encode an unpaired surrogate, so an identity with one
     * would change when it is stored.
     */
    private static boolean isText(String text) {
        return text.codePoints().noneMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE);
    }
}
