package io.fluxkeeper.server.load;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.LoadCounts;
import io.fluxkeeper.core.znode.Identity;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Groups samples by client. A client that reconnects all the time, or opens many connections, causes little load on
 * each of them. The minor connections of one origin therefore share a row.
 */
final class ClientRows {
    /** The share of its origin's load, by any measure, that earns a session or connection a row of its own. */
    static final double SHARE_MIN = 0.1;

    private ClientRows() {}

    /** Comparable, because clients choose their identities and could otherwise provoke slow hash collisions. */
    private record Origin(InetAddress host, String protocol, List<Identity> identities) implements Comparable<Origin> {
        static Origin of(SampledClient client) {
            return new Origin(client.address.getAddress(), client.protocol, client.identities);
        }

        @Override
        public int compareTo(Origin other) {
            return toString().compareTo(other.toString());
        }
    }

    static List<Tally> of(Tally all) {
        List<Tally> rows = new ArrayList<>();
        for (Tally origin : groups(all, Origin::of)) {
            LoadCounts whole = origin.counts();
            Tally minor = new Tally();
            for (Tally client : groups(origin, ClientRows::sessionOrConnection)) {
                if (client.hasShare(SHARE_MIN, whole)) {
                    rows.add(client);
                } else {
                    minor.addAll(client);
                }
            }
            if (!minor.estimates().isEmpty()) {
                rows.add(minor);
            }
        }
        return rows;
    }

    private static Object sessionOrConnection(SampledClient client) {
        SessionId session = client.session;
        return session == null ? client : session;
    }

    /** Reads each client's key once, because its event loop may change the session and the identities meanwhile. */
    private static List<Tally> groups(Tally all, Function<SampledClient, Object> key) {
        Map<Object, Tally> byKey = new LinkedHashMap<>();
        Map<SampledClient, Tally> byClient = new LinkedHashMap<>();
        for (Estimate estimate : all.estimates()) {
            byClient.computeIfAbsent(
                            estimate.sample().client(),
                            client -> byKey.computeIfAbsent(key.apply(client), any -> new Tally()))
                    .add(estimate);
        }
        return List.copyOf(byKey.values());
    }
}
