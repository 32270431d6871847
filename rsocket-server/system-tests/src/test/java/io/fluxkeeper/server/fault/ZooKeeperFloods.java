package io.fluxkeeper.server.fault;

import static io.fluxkeeper.server.fault.FloodOverZooKeeper.jute;
import static io.fluxkeeper.server.fault.FloodedPeer.BIG;
import static io.fluxkeeper.server.fault.FloodedPeer.CLOSED;
import static io.fluxkeeper.server.fault.FloodedPeer.LONG_ACL;
import static io.fluxkeeper.server.fault.FloodedPeer.LONG_NAME;
import static io.fluxkeeper.server.fault.FloodedPeer.LONG_NAMES;
import static io.fluxkeeper.server.fault.FloodedPeer.SCRATCH;
import static io.fluxkeeper.server.fault.FloodedPeer.SMALL;
import static io.fluxkeeper.server.fault.FloodedPeer.TARGET;
import static io.fluxkeeper.server.fault.FloodedPeer.TOO_WIDE;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rows of {@link FloodIT} for ZooKeeper's port. */
final class ZooKeeperFloods {
    private static final int PERSISTENT = 0;
    private static final int CONTAINER = 4;
    private static final int WITH_TTL = 5;
    private static final int ANY_VERSION = -1;
    private static final int ANY_WATCH = 3;

    private static final List<Object[]> OPEN = List.<Object[]>of(new Object[] {31, "world", "anyone"});
    private static final List<Object[]> IP_ACL = Stream.concat(
                    OPEN.stream(), IntStream.range(0, 70).mapToObj(i -> new Object[] {1, "ip", "127.9.0." + i}))
            .toList();

    private ZooKeeperFloods() {}

    static List<Flood> all() {
        return Stream.of(writes(), reads(), watches(), others(), words())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Flood> writes() {
        List<Flood> rows = new ArrayList<>(List.of(
                accepted("CREATE", "largest data", s -> jute(child(s), new byte[s.bytesMax], OPEN, PERSISTENT)),
                accepted("CREATE_2", "longest ACL", s -> jute(child(s), "", IP_ACL, PERSISTENT))
                        .times(200),
                accepted("CREATE_CONTAINER", "long names", s -> jute(longChild(s), "", OPEN, CONTAINER))
                        .times(100),
                accepted("CREATE_TTL", "long names", s -> jute(longChild(s), "", OPEN, WITH_TTL, 100L))
                        .times(100),
                accepted("SET_DATA", "largest data", s -> jute(TARGET, new byte[s.bytesMax], ANY_VERSION)),
                withIdentities(accepted("SET_DATA", "many identities", s -> jute(TARGET, "", ANY_VERSION)))
                        .times(300),
                refused("SET_DATA", "longest path", s -> jute(s.longestPath(), "", ANY_VERSION)),
                accepted("SET_ACL", "longest ACL", s -> jute(LONG_ACL, IP_ACL, ANY_VERSION))
                        .times(200),
                refused(
                        "SET_ACL",
                        "most entries",
                        s -> jute(LONG_ACL, Collections.nCopies(s.bytesMax / 23, OPEN.get(0)), 1_000_000)),
                accepted("DELETE", "own znode", s -> jute(SCRATCH + "/deleted", ANY_VERSION))
                        .after(1, "CREATE", s -> jute(SCRATCH + "/deleted", "", OPEN, PERSISTENT)),
                refused("DELETE", "longest path", s -> jute(s.longestPath(), ANY_VERSION)),
                accepted("CHECK", "plain", s -> jute(SMALL, ANY_VERSION)),
                refused("CHECK", "longest path", s -> jute(s.longestPath(), ANY_VERSION)),
                accepted("MULTI", "most operations", s -> multi(s.bytesMax / 18, "CHECK", "/", ANY_VERSION))
                        .times(2),
                refused("MULTI", "most operations", s -> multi(s.bytesMax / 19, "DELETE", "/n", ANY_VERSION))
                        .times(2),
                accepted("SYNC", "longest path", s -> jute(s.longestPath()))));
        for (String create : List.of("CREATE", "CREATE_2", "CREATE_CONTAINER", "CREATE_TTL")) {
            rows.add(refused(create, "longest path", s -> jute(CLOSED + s.longestPath(), "", OPEN, PERSISTENT, 100L)));
        }
        return rows;
    }

    private static List<Flood> reads() {
        List<Flood> rows = new ArrayList<>(List.of(
                accepted("GET_DATA", "largest data", s -> jute(BIG, false)).on(48),
                accepted(
                                "GET_DATA",
                                "small ones behind unread answers, on many connections",
                                s -> jute(s.nextCxid() <= 6 ? BIG : "/" + "p".repeat(950), false))
                        .on(300)
                        .times(1_000),
                accepted("GET_CHILDREN", "largest listing", s -> jute(TOO_WIDE, false)),
                accepted("GET_CHILDREN_2", "few long names", s -> jute(LONG_NAMES, false))
                        .on(16),
                accepted("GET_ACL", "longest ACL", s -> jute(LONG_ACL)).on(24),
                accepted("EXISTS", "plain", s -> jute(SMALL, false)),
                accepted("MULTI_READ", "largest data", s -> multi(s.bytesMax / 24, "GET_DATA", BIG, false))
                        .times(3),
                accepted(
                                "MULTI_READ",
                                "one long name, most often",
                                s -> multi(s.bytesMax / 30, "GET_CHILDREN", LONG_NAME, false))
                        .times(3),
                accepted("MULTI_READ", "listings", s -> multi(s.bytesMax / 30, "GET_CHILDREN", TOO_WIDE, false))
                        .times(3),
                refused("MULTI_READ", "longest path", s -> multi(1, "GET_DATA", s.longestPath(), false)),
                accepted("GET_EPHEMERALS", "longest prefix", s -> jute(s.longestPath())),
                accepted("GET_ALL_CHILDREN_NUMBER", "whole tree", s -> jute("/flood"))));
        for (String read :
                List.of("GET_DATA", "GET_CHILDREN", "GET_CHILDREN_2", "GET_ACL", "GET_ALL_CHILDREN_NUMBER")) {
            rows.add(refused(read, "longest path", s -> jute(s.longestPath(), true)));
        }
        return rows;
    }

    private static List<Flood> watches() {
        return List.of(
                refused("EXISTS", "watches on long absent paths", s -> jute(longChild(s), true))
                        .on(60),
                refused("EXISTS", "watches on the longest paths", s -> jute(s.longestPath(), true)),
                accepted("ADD_WATCH", "long paths", s -> jute(longChild(s), 1)).on(16),
                refused("ADD_WATCH", "unknown mode", s -> jute(s.longestPath(), 7)),
                accepted(
                                "SET_WATCHES",
                                "most paths",
                                s -> jute(0L, List.of(), paths(s), List.of(), List.of(), List.of()))
                        .times(2),
                accepted(
                                "SET_WATCHES_2",
                                "most paths, which all fire",
                                s -> jute(0L, paths(s), List.of(), List.of(), List.of(), List.of()))
                        .times(2),
                accepted("CHECK_WATCHES", "own watch", s -> jute(SMALL, ANY_WATCH))
                        .after(1, "EXISTS", s -> jute(SMALL, true)),
                refused("CHECK_WATCHES", "longest path", s -> jute(s.longestPath(), ANY_WATCH)),
                accepted("REMOVE_WATCHES", "own watch", s -> jute(SMALL, ANY_WATCH))
                        .after(1, "EXISTS", s -> jute(SMALL, true)),
                refused("REMOVE_WATCHES", "longest path", s -> jute(s.longestPath(), ANY_WATCH)));
    }

    private static List<Flood> others() {
        return List.of(
                accepted("PING", "plain", s -> jute()).times(20_000),
                accepted("CLOSE", "many connections", s -> jute()).on(100).times(2),
                accepted("AUTH", "long names", ZooKeeperFloods::digest).on(24),
                refused("AUTH", "longest password", s -> jute(0, "user", "anna:" + "p".repeat(s.bytesMax)))
                        .on(24),
                refused("SASL", "longest token", s -> jute((Object) new byte[s.bytesMax]))
                        .on(24),
                withIdentities(accepted("WHO_AM_I", "many identities", s -> jute()))
                        .on(24),
                refused("RECONFIG", "longest list", s -> jute(s.longestPath())),
                refused("ERROR", "no request at all", s -> jute(s.longestPath()))
                        .on(24));
    }

    private static List<Flood> words() {
        List<Flood> rows = new ArrayList<>();
        for (String word : List.of(
                "ruok", "srvr", "stat", "mntr", "conf", "isro", "cons", "envi", "wchs", "dirs", "dump", "wchc", "wchp",
                "srst", "crst", "stmk")) {
            // The flooded peer has ACLs, so it lists no paths.
            rows.add(Flood.of(
                            Flood.Port.WORDS,
                            word,
                            "many connections",
                            !word.matches("dump|wchc|wchp|stmk"),
                            s -> new byte[0])
                    .on(200)
                    .times(1));
        }
        return rows;
    }

    private static Flood accepted(String operation, String variant, Flood.Request request) {
        return Flood.of(Flood.Port.ZOOKEEPER, operation, variant, true, request);
    }

    private static Flood refused(String operation, String variant, Flood.Request request) {
        return Flood.of(Flood.Port.ZOOKEEPER, operation, variant, false, request);
    }

    private static Flood withIdentities(Flood flood) {
        return flood.after(90, "AUTH", ZooKeeperFloods::digest);
    }

    private static byte[] digest(Flood.Sender s) {
        return jute(0, "digest", s.unique() + "n".repeat(950) + ":secret");
    }

    private static byte[] multi(int count, String operation, Object... fields) {
        Object[] one = {FloodOverZooKeeper.OPERATIONS.get(operation), false, -1, fields};
        return jute(Collections.nCopies(count, one).toArray(), -1, true, -1);
    }

    /** Returns as many paths as a client sends in one request when it reconnects. */
    private static List<String> paths(Flood.Sender s) {
        return IntStream.range(0, 12_000)
                .mapToObj(i -> "/" + Long.toString(s.unique(), 36))
                .toList();
    }

    private static String child(Flood.Sender s) {
        return SCRATCH + "/" + s.unique();
    }

    private static String longChild(Flood.Sender s) {
        return child(s) + "n".repeat(4_000);
    }
}
