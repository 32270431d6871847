package io.fluxkeeper.server.admin;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * {@code /console}: the web console's static files. They contain no data and need no authentication; the console
 * fetches its data from the other endpoints, with the token that the user enters.
 */
public final class ConsolePage implements AdminEndpoint {
    /** The path prefix of the console's scripts and styles. */
    static final String FILES = "/console/";

    /**
     * The Content-Security-Policy header. The browser loads resources only from this port, so markup stored in a znode
     * cannot make the console load anything from elsewhere.
     */
    static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:;"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /** Larger files are sent in parts of this size, so that a client that does not read ties up little memory. */
    private static final int PART_BYTES = 32 << 10;

    private static final Map<String, String> TYPES =
            Map.of("html", "text/html", "css", "text/css", "js", "text/javascript");

    /** The files of the editor, the charts and the diffs, which the POM copies from their WebJars. */
    private static final List<String> LIBRARIES = List.of(
            "ace/ace.css",
            "ace/ace.js",
            "ace/ext-searchbox.js",
            "ace/mode-json.js",
            "ace/mode-properties.js",
            "ace/mode-xml.js",
            "ace/mode-yaml.js",
            "ace/worker-json.js",
            "diff/diff.min.js",
            "uplot/uPlot.iife.min.js",
            "uplot/uPlot.min.css");

    private static final List<String> STYLES = List.of("console", "views");

    private static final List<String> MODULES = List.of(
            "acl",
            "activity",
            "changes",
            "chart",
            "clients",
            "console",
            "create",
            "dialog",
            "diff",
            "editor",
            "health",
            "history",
            "holders",
            "load",
            "move",
            "overview",
            "past",
            "pasttree",
            "pastvalue",
            "peer",
            "peers",
            "plan",
            "point",
            "purge",
            "purged",
            "quotas",
            "recipes",
            "reload",
            "remove",
            "result",
            "review",
            "route",
            "search",
            "selection",
            "signin",
            "stat",
            "steps",
            "story",
            "stream",
            "stream-worker",
            "table",
            "tabs",
            "text",
            "timeline",
            "tree",
            "undo",
            "units",
            "users",
            "value",
            "znode");

    private final Mono<AdminResponse> response;

    /** The file is read at its first request, since most peers never serve the console. */
    private ConsolePage(String name) {
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1)) + "; charset=utf-8";
        response = Mono.fromCallable(() -> read(name, type))
                .subscribeOn(Schedulers.boundedElastic())
                .cache();
    }

    /** Returns the console's files, indexed by URL path. */
    public static Map<String, AdminEndpoint> all() {
        Map<String, AdminEndpoint> pages = new TreeMap<>();
        pages.put("/console", new ConsolePage("console.html"));
        STYLES.forEach(name -> pages.put(FILES + name + ".css", new ConsolePage(name + ".css")));
        MODULES.forEach(name -> pages.put(FILES + name + ".js", new ConsolePage(name + ".js")));
        LIBRARIES.forEach(name -> pages.put(FILES + name, new ConsolePage(name)));
        return pages;
    }

    private static AdminResponse read(String name, String type) throws IOException {
        try (InputStream file = ConsolePage.class.getResourceAsStream(FILES + name)) {
            if (file == null) {
                throw new IllegalStateException("the server jar is incomplete: " + FILES + name + " is missing");
            }
            byte[] first = file.readNBytes(PART_BYTES);
            List<byte[]> rest = new ArrayList<>();
            for (byte[] part = file.readNBytes(PART_BYTES); part.length > 0; part = file.readNBytes(PART_BYTES)) {
                rest.add(part);
            }
            return new AdminResponse(
                    HttpResponseStatus.OK, type, first, rest.isEmpty() ? null : Flux.fromIterable(rest));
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
        return response;
    }
}
