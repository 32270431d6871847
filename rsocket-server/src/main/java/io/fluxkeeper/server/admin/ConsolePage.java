package io.fluxkeeper.server.admin;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import reactor.core.publisher.Mono;

/**
 * {@code /console}: the web console's static files. They contain no data and need no authentication; the console
 * fetches its data from the other endpoints, with the token that the user enters.
 */
public record ConsolePage(String type, byte[] file) implements AdminEndpoint {
    /** The path prefix of the console's scripts and styles. */
    static final String FILES = "/console/";

    /**
     * The Content-Security-Policy header. The browser loads resources only from this port, so markup stored in a znode
     * cannot make the console load anything from elsewhere.
     */
    static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:;"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final String SCRIPT = "text/javascript; charset=utf-8";

    private static final List<String> MODULES = List.of(
            "acl",
            "changes",
            "chart",
            "clients",
            "console",
            "health",
            "history",
            "holders",
            "load",
            "overview",
            "past",
            "pastznodes",
            "timeline",
            "peer",
            "peers",
            "quotas",
            "recipes",
            "remove",
            "revert",
            "route",
            "search",
            "stat",
            "table",
            "text",
            "tree",
            "undo",
            "units",
            "users",
            "value",
            "znode");

    /** Loads the console's files from the class path, indexed by URL path. */
    public static Map<String, AdminEndpoint> all() {
        Map<String, AdminEndpoint> pages = new TreeMap<>();
        pages.put("/console", new ConsolePage("text/html; charset=utf-8", read("console.html")));
        pages.put(FILES + "console.css", new ConsolePage("text/css; charset=utf-8", read("console.css")));
        MODULES.forEach(name -> pages.put(FILES + name + ".js", new ConsolePage(SCRIPT, read(name + ".js"))));
        return pages;
    }

    private static byte[] read(String name) {
        try (InputStream file = ConsolePage.class.getResourceAsStream(FILES + name)) {
            if (file == null) {
                throw new IllegalStateException("the server jar is incomplete: " + FILES + name + " is missing");
            }
            return file.readAllBytes();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public boolean asksForCredentials() {
        return true;
    }

    @Override
    public boolean isPublic(AdminRequest query) {
        return true;
    }

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of());
        return Mono.just(new AdminResponse(HttpResponseStatus.OK, type, file));
    }
}
