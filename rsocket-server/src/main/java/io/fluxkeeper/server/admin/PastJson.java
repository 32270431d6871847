package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PastTimeline;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds the JSON for points in time and for past znodes. */
final class PastJson {
    private PastJson() {}

    /** Formats a point as {@link PastPage#pointInTime} parses it. */
    static String point(PointInTime at) {
        Zxid zxid = at.zxid();
        return zxid == null
                ? Instant.ofEpochMilli(Objects.requireNonNull(at.timeMillis())).toString()
                : zxid.toString();
    }

    static Map<String, @Nullable Object> reach(PastReach reach) {
        ZnodePath limitedBy = reach.limitedBy();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("zxid", reach.zxid().toString());
        json.put("timeMillis", reach.timeMillis());
        json.put("limitedBy", limitedBy == null ? null : limitedBy.value());
        json.put("restorePoints", Objects.requireNonNullElse(reach.restorePoints(), List.of()));
        return json;
    }

    static Map<String, Object> timeline(PastTimeline summary, long nowMillis) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("now", nowMillis);
        json.put("omitted", summary.omitted());
        json.put("items", summary.events().stream().map(PastJson::event).toList());
        json.put("chart", new Chart(summary.stepMillis(), summary.buckets()));
        return json;
    }

    private record Chart(long stepMillis, List<PastTimeline.Bucket> buckets) {}

    private static Map<String, @Nullable Object> event(PastEvent event) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("before", point(event.before()));
        json.put("deletion", event.deletion() ? event.first() + "-" + event.last() : null);
        json.put("extended", extendedRange(event));
        json.put("timeMillis", event.timeMillis());
        json.put("endMillis", event.endMillis());
        json.put("count", event.count());
        json.put("missing", event.missing());
        json.put("root", event.root());
        json.put("truncated", event.truncated());
        json.put("path", Objects.toString(event.path(), null));
        json.put("by", event.by());
        json.put("session", Objects.toString(event.session(), null));
        json.put("steady", event.steady());
        return json;
    }

    /** The range of a deletion with the earlier ones that may belong to it; null if there are none. */
    static @Nullable String extendedRange(PastEvent event) {
        return event.possibleStarts().reversed().stream()
                .filter(event.first()::isAfter)
                .map(start -> start + "-" + event.last())
                .findFirst()
                .orElse(null);
    }

    /** @param compared whether the entry was read with its changes, and so describes the current znode too */
    static Map<String, @Nullable Object> entry(PastEntry entry, boolean compared) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("path", entry.path().value());
        json.put("status", entry.status().name());
        json.put("then", znode(entry.then()));
        if (compared) {
            json.put("now", znode(entry.now()));
            json.put("sameData", entry.sameData());
        }
        return json;
    }

    private static @Nullable Map<String, @Nullable Object> znode(@Nullable PastZnode znode) {
        if (znode == null) {
            return null;
        }
        byte[] data = znode.data();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("stat", PeerJson.stat(znode.stat()));
        json.put("type", PeerJson.type(znode.stat(), znode.container(), znode.ttlMillis()));
        json.put("ttlMillis", znode.ttlMillis());
        json.put("acl", PeerJson.acl(znode.acl()));
        json.put("data", data == null ? null : Base64.getEncoder().encodeToString(data));
        return json;
    }
}
