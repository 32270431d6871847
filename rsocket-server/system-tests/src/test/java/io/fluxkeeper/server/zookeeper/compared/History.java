package io.fluxkeeper.server.zookeeper.compared;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * The responses and events that clients received, in order. Zxids, times and session ids differ between servers, so
 * {@link #lines} normalizes them: a zxid becomes its rank among all zxids seen, a time becomes the transaction that it
 * belongs to, and a session becomes its client.
 */
final class History {
    /** One request or event, and the fields of its result. */
    private record Step(String asked, List<Field> told) {}

    private record Field(String name, @Nullable Object value) {}

    private record Zxid(long value) {}

    /** @param of the zxid of the transaction that set the time */
    private record Time(long millis, long of) {}

    private record Session(long id) {}

    private final List<Step> steps = new ArrayList<>();
    private final Map<Long, String> sessions = new HashMap<>();
    private final long beganMillis = System.currentTimeMillis();

    synchronized void named(long session, String client) {
        sessions.put(session, client);
    }

    synchronized void add(String asked, @Nullable Object told) {
        List<Field> fields = new ArrayList<>();
        describe("", told, fields);
        steps.add(new Step(asked, fields));
    }

    private static void describe(String name, @Nullable Object told, List<Field> out) {
        if (told instanceof Stat stat) {
            describeStat(name, stat, out);
        } else if (told instanceof OpResult result) {
            describeResult(name, result, out);
        } else if (told instanceof WatchedEvent event) {
            out.add(new Field(name + "event", event.getType() + " " + event.getState() + " " + event.getPath()));
            out.add(new Field(name + "event.zxid", new Zxid(event.getZxid())));
        } else if (told instanceof KeeperException refused) {
            out.add(new Field(name + "error", refused.code() + " " + refused.getPath()));
            describe(name + "results", refused.getResults(), out);
        } else if (told instanceof Exception refused) {
            out.add(new Field(name + "error", refused.getClass().getSimpleName()));
        } else if (told instanceof List<?> list) {
            out.add(new Field(name + ".size", list.size()));
            for (int i = 0; i < list.size(); i++) {
                describe(name + "[" + i + "]", list.get(i), out);
            }
        } else if (told instanceof Map<?, ?> fields) {
            fields.forEach((field, value) -> describe(name + field, value, out));
        } else if (told instanceof byte[] bytes) {
            out.add(new Field(name, "\"" + new String(bytes, StandardCharsets.UTF_8) + "\""));
        } else if (told instanceof ACL acl) {
            out.add(new Field(name, acl.getPerms() + " " + acl.getId()));
        } else if (told != null) {
            out.add(new Field(name, told));
        } else if (!name.endsWith("results")) {
            out.add(new Field(name, "null"));
        }
    }

    private static void describeStat(String name, Stat stat, List<Field> out) {
        out.add(new Field(name + "czxid", new Zxid(stat.getCzxid())));
        out.add(new Field(name + "mzxid", new Zxid(stat.getMzxid())));
        out.add(new Field(name + "pzxid", new Zxid(stat.getPzxid())));
        out.add(new Field(name + "ctime", new Time(stat.getCtime(), stat.getCzxid())));
        out.add(new Field(name + "mtime", new Time(stat.getMtime(), stat.getMzxid())));
        out.add(new Field(name + "version", stat.getVersion()));
        out.add(new Field(name + "cversion", stat.getCversion()));
        out.add(new Field(name + "aversion", stat.getAversion()));
        out.add(new Field(name + "owner", new Session(stat.getEphemeralOwner())));
        out.add(new Field(name + "length", stat.getDataLength()));
        out.add(new Field(name + "children", stat.getNumChildren()));
    }

    private static void describeResult(String name, OpResult result, List<Field> out) {
        out.add(new Field(name + "type", result.getType()));
        if (result instanceof OpResult.ErrorResult error) {
            out.add(new Field(name + "error", error.getErr()));
        } else if (result instanceof OpResult.CreateResult created) {
            out.add(new Field(name + "path", created.getPath()));
            describe(name, created.getStat(), out);
        } else if (result instanceof OpResult.SetDataResult set) {
            describe(name, set.getStat(), out);
        } else if (result instanceof OpResult.GetDataResult data) {
            describe(name + "data", data.getData(), out);
            describe(name, data.getStat(), out);
        } else if (result instanceof OpResult.GetChildrenResult children) {
            List<String> names = new ArrayList<>(children.getChildren());
            Collections.sort(names);
            describe(name + "names", names, out);
        }
    }

    /** Maps each field's name, such as {@code 12 set /a: version}, to its value. */
    synchronized Map<String, String> lines() {
        TreeSet<Long> zxids = new TreeSet<>();
        Map<Long, Long> times = new TreeMap<>();
        for (Step step : steps) {
            for (Field field : step.told) {
                if (field.value instanceof Zxid zxid) {
                    zxids.add(zxid.value);
                } else if (field.value instanceof Time time) {
                    times.putIfAbsent(time.of, time.millis);
                }
            }
        }
        List<Long> ranked = zxids.stream().filter(zxid -> zxid > 0).toList();
        Map<String, String> lines = new java.util.LinkedHashMap<>();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            for (Field field : step.told) {
                lines.put(i + " " + step.asked + ": " + field.name, show(field.value, ranked, times));
            }
        }
        return lines;
    }

    private String show(@Nullable Object value, List<Long> ranked, Map<Long, Long> times) {
        if (value instanceof Zxid zxid) {
            return show(zxid.value, ranked);
        } else if (value instanceof Session session) {
            return session.id == 0 ? "nobody" : sessions.getOrDefault(session.id, "a stranger");
        } else if (value instanceof Time time) {
            boolean known = Long.valueOf(time.millis).equals(times.get(time.of));
            boolean sane = time.of == 0 ? time.millis == 0 : Math.abs(time.millis - beganMillis) < 600_000;
            return known && sane ? "when " + show(time.of, ranked) : "another time: " + time.millis;
        }
        return String.valueOf(value);
    }

    private static String show(long zxid, List<Long> ranked) {
        return zxid <= 0 ? Long.toString(zxid) : "z" + Collections.binarySearch(ranked, zxid);
    }
}
