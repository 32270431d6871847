package io.fluxkeeper.server.fault;

import static io.fluxkeeper.server.fault.FloodedPeer.BIG;
import static io.fluxkeeper.server.fault.FloodedPeer.TARGET;
import static io.fluxkeeper.server.fault.FloodedPeer.WIDE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** The rows of {@link FloodIT} for the admin port. */
final class AdminFloods {
    /** The longest path that fits in a request line. */
    private static final String LONG_PATH = "/" + "p".repeat(3_900);

    /** Stands for the time at which a request is built, which is readable even after an earlier row's purge. */
    private static final String PRESENT = "{now}";

    private AdminFloods() {}

    static List<Flood> all() {
        List<Flood> rows = new ArrayList<>();
        for (String page : List.of(
                "/livez",
                "/readyz",
                "/metrics",
                "/console",
                "/status",
                "/ensemble",
                "/disks",
                "/load",
                "/settings",
                "/samples",
                "/users",
                "/quotas",
                "/acl",
                "/connections")) {
            rows.add(row(page, true, "GET "));
        }
        rows.add(row("/commands/", true, "GET cons"));
        rows.add(row("/backup", true, "GET ").times(3));
        rows.add(row("/holders", true, "GET ?path=" + WIDE));
        rows.add(row("/recipes", true, "GET ?path=/"));
        rows.add(row("/znodes", true, "GET ?path=" + WIDE));
        rows.add(row("/znode", true, "GET ?path=" + BIG).on(90));
        rows.add(row("/history", true, "GET ?limit=1&path=" + BIG).on(90));
        rows.add(row("/past", true, "GET ?at=" + PRESENT + "&path=" + WIDE).on(90));
        rows.add(row("/past", true, "GET ?limit=1&at=" + PRESENT + "&path=" + BIG)
                .on(90));
        // The plan deletes all of /flood, and is discarded because of its code. A purge would cut this past off.
        rows.add(row("/revert", false, "POST ?code=0&path=/flood&at=1:2").on(90));
        rows.add(row("/past", true, "DELETE ?path=" + LONG_PATH.substring(0, 2_000)));
        rows.add(row("/revert", true, "GET ?path=/flood&at=" + PRESENT).on(90));
        rows.add(row("/move", false, "POST ?to=/no/parent&path=" + BIG).on(90));
        rows.add(row("/deletion", false, "GET ?path=" + WIDE).on(90));
        rows.add(row("/children", true, "GET ?path=" + WIDE));
        rows.add(row("/count", true, "GET ?path=/"));
        rows.add(row("/connection", false, "GET ?id=" + Long.MAX_VALUE));
        rows.add(row("/connections/shed", false, "POST ?percent=100")); // a single peer has nowhere to send them
        rows.add(row("/users/", false, "DELETE nobody"));
        rows.add(row("/find", true, "GET ?name=n"));
        rows.add(row("/changes", true, "GET ?path=/").on(40));
        rows.add(upload("largest value", true, "PUT ?path=" + TARGET));
        rows.add(upload("largest value, without a token", false, FloodOverHttp.ANONYMOUS + "PUT ?path=" + TARGET));
        for (String page : List.of("/status", "/backup", "/changes")) {
            rows.add(row(page, false, FloodOverHttp.ANONYMOUS + "GET "));
        }
        for (String page : List.of("/holders", "/recipes", "/znodes", "/znode", "/history", "/find", "/commands/")) {
            rows.add(row(page, false, "GET ?unknown=" + LONG_PATH));
        }
        return rows;
    }

    private static Flood row(String page, boolean accepted, String request) {
        String variant = request.substring(0, Math.min(40, request.length())).strip();
        return Flood.of(Flood.Port.ADMIN, page, variant, accepted, s -> requestLine(request))
                .times(500);
    }

    private static byte[] requestLine(String request) {
        return (request.replace(PRESENT, Instant.now().toString()) + "\n").getBytes(UTF_8);
    }

    private static Flood upload(String variant, boolean accepted, String request) {
        return Flood.of(
                        Flood.Port.ADMIN,
                        "/znode",
                        variant,
                        accepted,
                        s -> (request + "\n" + "v".repeat(s.bytesMax)).getBytes(UTF_8))
                .on(40)
                .times(2);
    }
}
