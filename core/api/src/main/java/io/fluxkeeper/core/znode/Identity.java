package io.fluxkeeper.core.znode;

/**
 * Who somebody is, by one scheme of proving it; ZooKeeper's {@code Id}.
 *
 * @param scheme such as {@code world}, {@code digest}, {@code x509}
 * @param id what the scheme proved
 */
public record Identity(String scheme, String id) {
    /** Everybody. */
    public static final Identity ANYONE = new Identity("world", "anyone");

    /** Whom no access control list holds back: an operator, or the ensemble itself. */
    public static final Identity SUPER = new Identity("super", "");

    public Identity {
        if (scheme == null || id == null) {
            throw new IllegalArgumentException((scheme == null ? "scheme" : "id") + " is missing");
        }
        if (!isText(scheme) || !isText(id)) {
            throw new IllegalArgumentException("scheme and id are text, and half a surrogate pair is none");
        }
    }

    /** Of a digest the name alone, since with the rest anybody could try passwords. */
    public Identity withoutSecret() {
        int colon = id.indexOf(':');
        return scheme.equals("digest") && colon >= 0 ? new Identity(scheme, id.substring(0, colon + 1) + "x") : this;
    }

    /** What is not would be stored as another one: UTF-8 has no bytes for it. */
    private static boolean isText(String text) {
        return text.codePoints().noneMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE);
    }
}
