package io.fluxkeeper.server.fault;

import static io.fluxkeeper.server.fault.FloodedPeer.BIG;
import static io.fluxkeeper.server.fault.FloodedPeer.CLOSED;
import static io.fluxkeeper.server.fault.FloodedPeer.LONG_ACL;
import static io.fluxkeeper.server.fault.FloodedPeer.LONG_NAMES;
import static io.fluxkeeper.server.fault.FloodedPeer.SCRATCH;
import static io.fluxkeeper.server.fault.FloodedPeer.SMALL;
import static io.fluxkeeper.server.fault.FloodedPeer.TARGET;
import static io.fluxkeeper.server.fault.FloodedPeer.TOO_WIDE;
import static io.fluxkeeper.server.fault.FloodedPeer.WIDE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rows of {@link FloodIT} for the native ports. JSON is written with single quotes here. */
final class RSocketFloods {
    private static final String FAR_AHEAD = "'stamp':{'atLeast':'4000000000000000000'}";

    private static final String IP_ACL = "'acl':[{'permissions':31,'identity':{'scheme':'world','id':'anyone'}},"
            + list(70, i -> "{'permissions':1,'identity':{'scheme':'ip','id':'127.9.0." + i + "'}}") + "]";

    private RSocketFloods() {}

    static List<Flood> all() {
        return Stream.of(
                        sessions(),
                        writes(),
                        reads(),
                        streams(),
                        locks(),
                        queues(),
                        values(),
                        administration(),
                        frames())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Flood> sessions() {
        return List.of(
                accepted("session.open", "many sessions", s -> "{'timeoutMillis':1000}")
                        .times(1_000),
                refused(
                        "session.open",
                        "longest password",
                        s -> "{'timeoutMillis':1000,'session':'7','password':'" + data(s) + "'}"),
                accepted("session.heartbeat", "own session", s -> "{'session':'" + s.session + "'}"),
                refused("session.heartbeat", "unknown session", s -> "{'session':'7'}"),
                accepted("session.close", "again and again", s -> "{" + stamp(s, 1) + "}"),
                refused("session.close", "oversized, with a million field names", s -> manyFields())
                        .on(4)
                        .times(1),
                accepted("session.znodes", "long paths", s -> "{'stamp':{'session':'" + s.session + "'}}")
                        .after(
                                2,
                                "znode.multi",
                                json(s -> "{" + stamp(s) + ",'operations':["
                                        + list(
                                                14,
                                                i -> "{'op':'create','mode':'EPHEMERAL','path':'" + longChild(s) + "'}")
                                        + "]}")),
                refused(
                        "session.znodes",
                        "longest path",
                        s -> "{'after':'" + s.longestPath() + "','stamp':{'session':'7'}}"),
                accepted("auth", "long names", RSocketFloods::digest).on(24),
                refused(
                                "auth",
                                "longest password",
                                s -> "{'scheme':'user','proof':'" + base64("anna:" + "p".repeat(s.bytesMax / 4 * 3))
                                        + "'}")
                        .on(24),
                withIdentities(accepted("whoami", "many identities", s -> "{}")).on(16),
                refused("whoami", "malformed, on many connections", s -> "{'x':1}")
                        .on(48)
                        .times(8_000));
    }

    private static List<Flood> writes() {
        return List.of(
                accepted(
                        "znode.create",
                        "largest data",
                        s -> "{" + stamp(s) + ",'path':'" + child(s) + "','data':'" + data(s) + "'}"),
                accepted(
                                "znode.create",
                                "deep path",
                                s -> "{'path':'" + child(s) + "/d".repeat(900) + "','options':['PARENTS']}")
                        .times(3),
                refused(
                        "znode.create",
                        "no permission",
                        s -> "{" + stamp(s) + ",'path':'" + CLOSED + "/a','data':'" + data(s) + "'}"),
                refused("znode.create", "longest path, unacknowledged in many sessions", RSocketFloods::forbiddenCreate)
                        .after(2, "znode.create", json(RSocketFloods::forbiddenCreate))
                        .on(100)
                        .times(1),
                accepted("znode.set", "largest data", s -> "{'path':'" + TARGET + "','data':'" + data(s) + "'}"),
                accepted(
                                "znode.set",
                                "small, on many connections",
                                s -> "{'path':'" + TARGET + "','data':'" + "A".repeat(600) + "'}")
                        .on(40)
                        .times(1_000),
                withIdentities(accepted("znode.set", "many identities", s -> "{'path':'" + TARGET + "'}")),
                refused("znode.set", "longest path", s -> "{" + stamp(s) + ",'path':'" + s.longestPath() + "'}"),
                accepted("znode.delete", "repeats a large recorded reply", s -> "{" + stamp(s, 1) + ",'path':'/none'}")
                        .after(1, "znode.multi", json(RSocketFloods::largeReply)),
                refused("znode.delete", "longest path", s -> "{" + stamp(s) + ",'path':'" + s.longestPath() + "'}"),
                accepted("znode.multi", "largest reply", RSocketFloods::largeReply)
                        .times(10),
                refused(
                                "znode.multi",
                                "too many operations",
                                s -> "{" + stamp(s) + ",'operations':["
                                        + list(Math.max(1_001, s.bytesMax / 30), i -> "{'op':'check','path':'/'}")
                                        + "]}")
                        .times(1),
                accepted(
                                "znode.when",
                                "most conditions",
                                s -> "{" + stamp(s) + ",'when':[" + list(1_000, i -> "{'is':'exists','path':'/'}")
                                        + "],'then':[" + list(1_000, i -> "{'op':'check','path':'/'}") + "]}")
                        .times(20),
                refused(
                        "znode.when",
                        "longest path",
                        s -> "{" + stamp(s) + ",'when':[{'is':'exists','path':'/'}],'then':[{'op':'delete','path':'"
                                + s.longestPath() + "'}]}"),
                refused(
                        "znode.multi",
                        "purge of long paths, without permission",
                        s -> "{'operations':[{'op':'purge','path':'" + recipe(s) + s.unique() + "'}]}"),
                refused(
                        "znode.multi",
                        "purge of the longest path",
                        s -> "{'operations':[{'op':'purge','path':'" + s.longestPath() + "/'}]}"),
                accepted("acl.set", "longest ACL", s -> "{'path':'" + LONG_ACL + "'," + IP_ACL + "}")
                        .times(200),
                refused("acl.set", "longest path", s -> "{" + stamp(s) + ",'path':'" + s.longestPath() + "'}"),
                accepted(
                                "subtree.delete",
                                "deep path",
                                s -> "{'whole':false,'path':'" + SCRATCH + "/" + s.session + "'}")
                        .after(
                                1,
                                "znode.create",
                                json(s -> "{'path':'" + SCRATCH + "/" + s.session + "/d".repeat(900)
                                        + "','options':['PARENTS']}")),
                refused(
                        "subtree.delete",
                        "longest path",
                        s -> "{" + stamp(s) + ",'whole':false,'path':'" + s.longestPath() + "'}"));
    }

    private static List<Flood> reads() {
        return List.of(
                accepted("znode.get", "largest data", s -> at(BIG)).on(48),
                refused("znode.get", "longest path", s -> at(s.longestPath())).on(24),
                accepted("znode.exists", "longest path", s -> at(s.longestPath())),
                refused("znode.exists", "no permission", s -> at(CLOSED)),
                accepted("znode.children", "largest listing", s -> at(WIDE)),
                accepted("znode.children", "few long names", s -> at(LONG_NAMES))
                        .on(16),
                accepted("znode.children", "pins", s -> "{'path':'" + WIDE + "','limit':1,'pin':'0'}"),
                refused("znode.children", "too large", s -> at(TOO_WIDE)),
                accepted("znode.unpin", "unknown pin", s -> "{'pin':'7'}"),
                refused("znode.unpin", "longest pin", s -> "{'pin':'" + "7".repeat(s.bytesMax) + "'}"),
                accepted("znode.sync", "plain", s -> "{}"),
                refused("znode.sync", "unknown session", s -> "{'stamp':{'session':'7'}}"),
                accepted("znode.reads", "listings that are too large", s -> reads("children", TOO_WIDE))
                        .times(50),
                accepted("znode.reads", "ACLs", s -> reads("acl", LONG_ACL)).times(50),
                accepted("znode.reads", "largest data", s -> reads("get", BIG)).times(50),
                refused(
                        "znode.reads",
                        "longest path",
                        s -> "{'reads':[{'read':'get','path':'" + s.longestPath() + "/'}]}"),
                accepted("znode.list", "largest page", s -> "{'path':'" + WIDE + "','data':true}"),
                refused(
                        "znode.list",
                        "longest name",
                        s -> "{'path':'/none','data':true,'after':'" + s.longestPath() + "'}"),
                accepted("znode.history", "largest data", s -> at(BIG)).on(48),
                accepted("znode.history", "longest scan", s -> at("/none")),
                refused("znode.history", "no permission", s -> at(CLOSED)),
                accepted("subtree.past", "largest page", s -> past(WIDE)).on(48),
                accepted("subtree.past", "long paths", s -> past(LONG_NAMES)).on(16),
                accepted("subtree.past", "largest data, on many connections", s -> past(BIG))
                        .on(400)
                        .times(2),
                refused("subtree.past", "longest path", s -> past(s.longestPath() + "/"))
                        .on(24),
                accepted("acl.check", "longest ACL", s -> "{'path':'" + LONG_ACL + "'," + IP_ACL + "}")
                        .times(200),
                accepted("acl.check", "longest path", s -> "{'path':'" + s.longestPath() + "','acl':[]}"),
                accepted("acl.get", "longest ACL", s -> at(LONG_ACL)).on(24),
                refused("acl.get", "longest path", s -> at(s.longestPath())));
    }

    /** Reads that wait until they time out. An idle peer takes seconds to reject them, so they are not probed. */
    static List<Flood> waitingReads() {
        return List.of(
                refused(
                                "znode.get",
                                "waits for a zxid, on many connections",
                                s -> "{'path':'/" + "p".repeat(800) + "'," + FAR_AHEAD + "}")
                        .on(40),
                refused(
                        "znode.get",
                        "waits for a zxid with the longest path",
                        s -> "{'path':'" + s.longestPath() + "'," + FAR_AHEAD + "}"));
    }

    private static List<Flood> streams() {
        return List.of(
                accepted("watch", "long paths", s -> "{'path':'" + longChild(s) + "','data':false}")
                        .on(16),
                accepted(
                                "watch",
                                "all history with data",
                                s -> "{'path':'/flood','scope':'SUBTREE','data':true,'from':{'zxid':'0'}}")
                        .times(50),
                refused("watch", "longest path", s -> "{'data':false,'path':'" + s.longestPath() + "/'}"),
                accepted("observe", "largest data, on many connections", s -> "{'path':'" + BIG + "','data':true}")
                        .on(400)
                        .times(2),
                accepted("observe", "largest subtree", s -> "{'path':'" + WIDE + "','data':true}")
                        .times(200),
                refused(
                        "observe",
                        "longest path",
                        s -> "{'data':true,'path':'/a','shown':'" + s.longestPath() + "','from':{'zxid':'0'}}"));
    }

    private static List<Flood> locks() {
        return List.of(
                accepted(
                                "lock",
                                "recipe with many waiters",
                                s -> "{" + stamp(s) + ",'locks':[" + at(SCRATCH + "/lock") + "]}")
                        .times(500),
                accepted(
                                "lock",
                                "recipe with the most locks and the largest data",
                                s -> "{" + stamp(s) + ",'nodeData':'" + "A".repeat(5_460) + "','locks':["
                                        + list(900, i -> at(child(s))) + "]}")
                        .times(10),
                accepted(
                                "lock",
                                "recipe with the most permits on a long path",
                                s -> "{" + stamp(s) + ",'locks':[{'path':'" + recipe(s)
                                        + "','kind':'PERMIT','permits':900,'permitsMax':900}]}")
                        .times(20),
                refused(
                        "lock",
                        "recipe with the longest path",
                        s -> "{" + stamp(s) + ",'locks':[" + at(s.longestPath()) + "]}"),
                accepted(
                                "znode.multi",
                                "recipe lock, most permits",
                                s -> multi(s, 1, "lock", child(s), "'kind':'PERMIT','permits':900,'permitsMax':900"))
                        .times(20),
                accepted(
                                "znode.multi",
                                "recipe unlock, most operations",
                                s -> multi(s, 1_000, "unlock", child(s), "'token':'7'"))
                        .times(20),
                refused(
                        "znode.multi",
                        "recipe held, longest path",
                        s -> multi(s, 1, "held", s.longestPath(), "'token':'7'")));
    }

    private static List<Flood> queues() {
        Function<Flood.Sender, String> largest =
                s -> multi(s, 1, "enqueue", recipe(s), "'data':'" + "A".repeat(s.bytesMax - 2_000) + "'");
        Function<Flood.Sender, String> consume = s -> "{" + stamp(s) + ",'path':'" + recipe(s) + "'}";
        return List.of(
                accepted("consume", "recipe with many consumers", consume).times(500),
                accepted("consume", "recipe with the largest elements", consume)
                        .after(10, "znode.multi", json(largest))
                        .times(10),
                accepted("consume", "recipe with many elements", consume)
                        .after(5, "znode.multi", json(s -> multi(s, 25, "enqueue", recipe(s), "'delayMillis':1")))
                        .times(10),
                refused(
                        "consume",
                        "recipe resumed with the most claims",
                        s -> "{'path':'/none','session':'" + s.session + "','token':'7','held':" + claims(s) + "}"),
                accepted("znode.multi", "recipe enqueue, largest data", largest),
                accepted(
                        "znode.multi",
                        "recipe join, largest data",
                        s -> multi(s, 1, "join", child(s), "'data':'" + data(s) + "'")),
                refused(
                        "znode.multi",
                        "recipe finish, longest name",
                        s -> multi(s, 1, "finish", child(s), "'token':'7','element':'" + data(s) + "'")),
                accepted(
                        "znode.multi",
                        "recipe leave, most claims",
                        s -> multi(s, 1, "leave", child(s), "'token':'7','keep':" + claims(s))));
    }

    private static List<Flood> values() {
        return List.of(
                accepted(
                                "znode.multi",
                                "recipe add, most operations",
                                s -> multi(s, 1_000, "add", child(s), "'amount':1"))
                        .times(20),
                accepted(
                        "znode.multi",
                        "recipe put, largest data",
                        s -> multi(s, 1, "put", child(s), "'data':'" + data(s) + "'")),
                accepted(
                                "znode.multi",
                                "recipe put, deep path",
                                s -> multi(s, 1, "put", child(s) + "/d".repeat(900), "'data':''"))
                        .times(3));
    }

    private static List<Flood> administration() {
        List<Flood> rows = new ArrayList<>();
        for (String route : List.of("ensemble.status", "ensemble.members", "settings.list", "peer.measure")) {
            rows.add(accepted(route, "plain", s -> "{}"));
            rows.add(refused(route, "unknown field", s -> "{'x':'" + data(s) + "'}")
                    .times(1));
        }
        rows.add(refused("peer.readonly", "with a quorum", s -> "{}"));
        rows.add(accepted("peer.relay", "clients", s -> "{'peer':1,'route':'peer.clients'}")
                .times(500));
        rows.add(refused("peer.relay", "long route", s -> "{'peer':1,'route':'" + data(s) + "'}")
                .times(1));
        rows.add(accepted("settings.change", "same value", s -> "{'changes':{'ephemeralsMax':'10000'}}")
                .times(500));
        rows.add(refused(
                        "settings.change",
                        "long names",
                        s -> "{'changes':{" + list(100, i -> "'" + i + "n".repeat(90) + "':'1'") + "}}")
                .times(200));
        rows.add(withIdentities(accepted("peer.clients", "many identities", s -> "{}"))
                .on(16));
        rows.add(refused("peer.clients", "limit too high", s -> "{'limit':1000000}"));
        rows.add(withIdentities(accepted("peer.load", "longest window", s -> "{'seconds':60}"))
                .on(16));
        rows.add(refused("peer.load", "window too long", s -> "{'seconds':1000000}"));
        rows.add(refused("ensemble.handover", "no other peer", s -> "{}"));
        return rows;
    }

    private static List<Flood> frames() {
        return List.of(
                accepted(FloodOverRSocket.KEEPALIVE, "largest data", s -> "k".repeat(240))
                        .on(16)
                        .times(16_000),
                accepted(FloodOverRSocket.PING, "largest data", s -> "k".repeat(125))
                        .times(30_000));
    }

    /** The peer never answers these, so they are not probed. */
    static Flood unfinishedFrames() {
        return refused(FloodOverRSocket.UNFINISHED, "largest frame", s -> "u".repeat(16_000_000))
                .on(20)
                .times(1);
    }

    /** These leave the tree full. */
    static List<Flood> fillingTheTree() {
        Function<Flood.Sender, String> acls = s -> "{'operations':["
                + list(
                        s.bytesMax / (IP_ACL.length() + 100),
                        i -> "{'op':'create','path':'" + child(s) + "'," + IP_ACL + "}")
                + "]}";
        Function<Flood.Sender, String> names = s -> "{'operations':["
                + list(s.bytesMax / 4_100, i -> "{'op':'create','path':'" + longChild(s) + "'}") + "]}";
        return List.of(
                accepted("znode.multi", "fills the tree with ACLs", acls)
                        .after(30, "znode.multi", json(acls))
                        .on(2),
                accepted("znode.multi", "fills the tree with long names", names)
                        .after(15, "znode.multi", json(names))
                        .on(2));
    }

    private static Flood accepted(String route, String variant, Function<Flood.Sender, String> body) {
        return Flood.of(Flood.Port.RSOCKET, route, variant, true, json(body));
    }

    private static Flood refused(String route, String variant, Function<Flood.Sender, String> body) {
        return Flood.of(Flood.Port.RSOCKET, route, variant, false, json(body));
    }

    private static Flood.Request json(Function<Flood.Sender, String> body) {
        return sender -> body.apply(sender).replace('\'', '"').getBytes(UTF_8);
    }

    private static Flood withIdentities(Flood flood) {
        return flood.after(90, "auth", json(RSocketFloods::digest));
    }

    private static String digest(Flood.Sender s) {
        return "{'scheme':'digest','proof':'" + base64(s.unique() + "n".repeat(950) + ":secret") + "'}";
    }

    private static String forbiddenCreate(Flood.Sender s) {
        return "{" + stamp(s) + ",'path':'" + CLOSED + s.longestPath() + "'}";
    }

    private static String largeReply(Flood.Sender s) {
        String set = "{'op':'set','path':'" + SMALL + "','previous':true,'data':'" + "A".repeat(680) + "'}";
        return "{" + stamp(s) + ",'operations':[" + list(Math.min(1_000, s.bytesMax / set.length()), i -> set) + "]}";
    }

    private static String multi(Flood.Sender s, int count, String op, String path, String fields) {
        return "{" + stamp(s) + ",'operations':["
                + list(count, i -> "{'op':'" + op + "','path':'" + path + "'," + fields + "}") + "]}";
    }

    /** The session's lock or queue, whose path is nearly as long as allowed. */
    private static String recipe(Flood.Sender s) {
        return SCRATCH + "/" + s.session + "r".repeat(2_000);
    }

    private static String claims(Flood.Sender s) {
        return "[" + list(Math.min(10_000, s.bytesMax / 32), i -> "{'element':'" + i + "','token':'7'}") + "]";
    }

    private static String manyFields() {
        return "{" + list(1_500_000, i -> "'" + Integer.toString(i, 36) + "':0") + "}";
    }

    private static String reads(String kind, String path) {
        return "{'reads':[" + list(1_000, i -> "{'read':'" + kind + "','path':'" + path + "'}") + "]}";
    }

    /** Never acknowledges a reply. */
    private static String stamp(Flood.Sender s) {
        return stamp(s, s.nextCxid());
    }

    private static String stamp(Flood.Sender s, long cxid) {
        return "'stamp':{'session':'" + s.session + "','cxid':'" + cxid + "','acked':'0'}";
    }

    private static String at(String path) {
        return "{'path':'" + path + "'}";
    }

    /** Asks for a time after the last transaction, which stays readable after a purge. */
    private static String past(String path) {
        return "{'path':'" + path + "','at':{'timeMillis':32000000000000}}";
    }

    private static String child(Flood.Sender s) {
        return SCRATCH + "/" + s.unique();
    }

    private static String longChild(Flood.Sender s) {
        return child(s) + "n".repeat(4_000);
    }

    private static String data(Flood.Sender s) {
        return "A".repeat(s.bytesMax);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    private static String list(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }
}
