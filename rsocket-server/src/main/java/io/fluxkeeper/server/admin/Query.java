package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The path of a request, and what it asks for behind the question mark. */
public final class Query {
    private final String path;
    private final Map<String, List<String>> parameters;
    private final @Nullable String accept;
    private final @Nullable String token;

    /**
     * @param uri as it was sent; refused with an {@link IllegalArgumentException} if it is no text
     * @param token of whoever asks; null for none
     */
    Query(String uri, @Nullable String accept, @Nullable String token) {
        QueryStringDecoder decoder = new QueryStringDecoder(uri);
        this.path = decoder.path();
        this.parameters = decoder.parameters();
        this.accept = accept;
        this.token = token;
    }

    String path() {
        return path;
    }

    /** For the audit log: what else is behind the question mark may be a secret in the wrong place. */
    String inShort() {
        List<String> znodes = parameters.getOrDefault("path", List.of());
        return znodes.isEmpty() ? path : path + "?path=" + znodes.get(0);
    }

    /** The formats that whoever asks would take. */
    @Nullable String accept() {
        return accept;
    }

    /** What proves to other peers too who asks, if it is a user's. */
    @Nullable String token() {
        return token;
    }

    /** Refuses what nobody would read: a mistyped name would change the answer in silence. */
    void allowOnly(Set<String> names) {
        for (String name : parameters.keySet()) {
            if (!names.contains(name)) {
                throw new Page.BadQuery("there is no parameter " + name + " here; "
                        + (names.isEmpty() ? "none is" : names + " are") + " allowed");
            }
        }
    }

    @Nullable String text(String name) {
        List<String> values = parameters.getOrDefault(name, List.of());
        if (values.size() > 1) {
            throw new Page.BadQuery(name + " is given " + values.size() + " times; use it once");
        }
        return values.isEmpty() ? null : values.get(0);
    }

    /** A znode's path; the root, if none is given. */
    ZnodePath znode(String name) {
        String text = text(name);
        try {
            return new ZnodePath(text == null ? "/" : text);
        } catch (IllegalArgumentException wrong) {
            throw new Page.BadQuery(String.valueOf(wrong.getMessage()));
        }
    }

    /** As a stat shows it; null if none is given. */
    @Nullable Zxid zxid(String name) {
        String text = text(name);
        if (text == null) {
            return null;
        }
        int colon = text.indexOf(':');
        try {
            return Zxid.of(
                    Long.parseLong(text.substring(0, Math.max(0, colon))), Long.parseLong(text.substring(colon + 1)));
        } catch (IllegalArgumentException wrong) {
            throw new Page.BadQuery(name + " is a zxid like 4:17, not \"" + text + "\"");
        }
    }

    long number(String name, long min, long max, long absent) {
        String text = text(name);
        if (text == null) {
            return absent;
        }
        try {
            long value = Long.parseLong(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException refusedBelow) {
            // as a number outside the bounds is
        }
        throw new Page.BadQuery(name + " is a whole number from " + min + " to " + max + ", not \"" + text + "\"");
    }
}
