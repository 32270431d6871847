package io.fluxkeeper.core.tree;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A minimal reference model of quotas, which recounts everything on each call. */
final class NaiveQuotas {
    private final Map<String, NaiveTree.Row> rows;

    NaiveQuotas(Map<String, NaiveTree.Row> rows) {
        this.rows = rows;
    }

    /**
     * Whether a change at that path is rejected.
     *
     * @param count the increase in znodes
     * @param bytes the increase in bytes
     */
    boolean refuse(String path, int count, int bytes) {
        for (String at = path; !at.isEmpty(); at = at.substring(0, at.lastIndexOf('/'))) {
            NaiveTree.Row limits = rows.get("/zookeeper/quota" + at + "/zookeeper_limits");
            if (limits != null
                    && !at.startsWith("/zookeeper")
                    && (count != 0 && isBeyond(limits, "countHardLimit", count(at) + count)
                            || bytes != 0 && isBeyond(limits, "byteHardLimit", bytes(at) + bytes))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isBeyond(NaiveTree.Row limits, String name, long wanted) {
        Matcher found = Pattern.compile(name + "=(-?\\d+)").matcher(text(limits.data));
        return found.find() && !found.group(1).startsWith("-") && wanted > Long.parseLong(found.group(1));
    }

    private static String text(byte @Nullable [] data) {
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    long count(String top) {
        return rows.keySet().stream().filter(path -> isWithin(path, top)).count();
    }

    long bytes(String top) {
        return rows.entrySet().stream()
                .filter(each -> isWithin(each.getKey(), top))
                .map(each -> each.getValue().data)
                .mapToLong(data -> data == null ? 0 : data.length)
                .sum();
    }

    private static boolean isWithin(String path, String top) {
        return path.equals(top) || path.startsWith(top + "/");
    }
}
