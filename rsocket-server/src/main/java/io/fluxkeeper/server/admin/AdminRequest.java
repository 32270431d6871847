package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The path, query parameters and relevant headers of a request. */
public final class AdminRequest {

    private final String path;
    private final Map<String, List<String>> parameters;
    private final @Nullable String accept;
    private final @Nullable String token;

    /**
     * @param uri the raw URI
     * @param token the caller's bearer token, or null
     * @throws IllegalArgumentException if the URI cannot be decoded
     */
    AdminRequest(String uri, @Nullable String accept, @Nullable String token) {
        QueryStringDecoder decoder = new QueryStringDecoder(uri);
        this.path = decoder.path();
        this.parameters = decoder.parameters();
        this.accept = accept;
        this.token = token;
    }

    String path() {
        return path;
    }

    /**
     * Formats the request for the audit log. Only the parameters that identify the request's target are included,
     * because other parameters might contain a secret.
     */
    String forAudit() {
        StringJoiner kept = new StringJoiner("&", "?", "").setEmptyValue("");
        for (String name : List.of(
                "path",
                "to",
                "recursive",
                "program",
                "at",
                "reopen",
                "deletion",
                "partial",
                "except",
                "overwrite",
                "skip",
                "preview")) {
            parameters.getOrDefault(name, List.of()).stream()
                    .findFirst()
                    .ifPresent(value -> kept.add(name + "=" + value));
        }
        return path + kept;
    }

    /** Returns the Accept header. */
    @Nullable String accept() {
        return accept;
    }

    /** Returns the caller's bearer token. A user's token is also valid at other peers. */
    @Nullable String token() {
        return token;
    }

    /** Rejects unknown parameters, because a mistyped name would silently change the response. */
    void allowOnly(Set<String> names) {
        for (String name : parameters.keySet()) {
            if (!names.contains(name)) {
                throw new AdminEndpoint.AdminRequestException("unknown parameter " + name + "; "
                        + (names.isEmpty()
                                ? "this endpoint has no parameters"
                                : "the allowed parameters are " + names));
            }
        }
    }

    @Nullable String text(String name) {
        List<String> values = parameters.getOrDefault(name, List.of());
        if (values.size() > 1) {
            throw new AdminEndpoint.AdminRequestException(
                    "parameter " + name + " is given " + values.size() + " times; pass it only once");
        }
        return values.isEmpty() ? null : values.get(0);
    }

    /** Parses a parameter as a znode path; the default is the root. */
    ZnodePath znode(String name) {
        String text = text(name);
        return AdminEndpoint.AdminRequestException.validated(() -> new ZnodePath(text == null ? "/" : text));
    }

    /** Parses a parameter that may be repeated. */
    List<ZnodePath> znodes(String name) {
        return AdminEndpoint.AdminRequestException.validated(() -> parameters.getOrDefault(name, List.of()).stream()
                .map(ZnodePath::new)
                .toList());
    }

    /** Like {@link #znode}, for a request that must not apply to the whole tree by accident. */
    ZnodePath requiredZnode(String name) {
        required(name);
        return znode(name);
    }

    String required(String name) {
        String text = text(name);
        if (text == null) {
            throw new AdminEndpoint.AdminRequestException("the parameter " + name + " is required");
        }
        return text;
    }

    /**
     * Parses the parameter {@code after} as a path within the subtree of {@code top}. Returns {@code top} if the
     * parameter is absent.
     */
    ZnodePath after(ZnodePath top) {
        ZnodePath after = text("after") == null ? top : znode("after");
        if (!top.contains(after)) {
            throw new AdminEndpoint.AdminRequestException(
                    "the parameter \"after\" must be a path below " + top + ", not " + after);
        }
        return after;
    }

    /** Parses a parameter as {@code EPOCH:COUNTER}; null if it is absent. */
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
            throw new AdminEndpoint.AdminRequestException(name + " must be a zxid like 4:17, not \"" + text + "\"");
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
            // reported below, like a number out of range
        }
        throw new AdminEndpoint.AdminRequestException(
                name + " must be a whole number from " + min + " to " + max + ", not \"" + text + "\"");
    }
}
