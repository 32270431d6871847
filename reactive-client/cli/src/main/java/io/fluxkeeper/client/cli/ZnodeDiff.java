package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.inspect.Text;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Formats how one znode differs from its past.
 *
 * @param now the current znode. It has its data only if that differs, and could still be read
 */
record ZnodeDiff(PastEntry entry, @Nullable PastZnode now) {
    /** How much of the equal beginning of two long values is shown before their first difference. */
    private static final int CONTEXT_BYTES = 30;

    @SuppressWarnings("MixedMutabilityReturnType")
    List<String> lines() {
        PastZnode then = entry.then();
        String title = String.format("%-7s %s", change(), entry.path());
        if (then == null || now == null) {
            PastZnode only = Objects.requireNonNull(then == null ? now : then);
            return List.of(only.stat().dataLength() == 0 ? title : title + " = " + value(only, 0));
        }
        List<String> lines = new ArrayList<>(List.of(title));
        if (!entry.sameData()) {
            int from = excerptStart(then.data(), now.data());
            lines.add(detail("data", value(then, from), value(now, from)));
        }
        if (!Objects.equals(then.acl(), now.acl())) {
            lines.add(detail("acl", AclText.of(then.acl()), AclText.of(now.acl())));
        }
        if (!then.hasKindOf(now)) {
            lines.add(detail("kind", kind(then), kind(now)));
        }
        return lines;
    }

    JsonLine json() {
        return new JsonLine()
                .put("path", entry.path().value())
                .put("change", change())
                .putObject("old", json(entry.then()))
                .putObject("new", json(now));
    }

    private @Nullable JsonLine json(@Nullable PastZnode znode) {
        if (znode == null) {
            return null;
        }
        JsonLine line = new JsonLine()
                .put("bytes", znode.stat().dataLength())
                .put("acl", AclText.of(znode.acl()))
                .put("kind", kind(znode));
        return entry.sameData() || lacksData(znode) ? line : line.putData(znode.data());
    }

    private String change() {
        return entry.then() == null ? "added" : now == null ? "deleted" : "changed";
    }

    private static String detail(String name, String old, String current) {
        return "  " + name + ": " + old + " -> " + current;
    }

    private static String kind(PastZnode znode) {
        Long ttl = znode.ttlMillis();
        if (ttl != null) {
            return "ttl " + Arguments.TimeConverter.text(Duration.ofMillis(ttl));
        }
        return znode.isEphemeral() ? "ephemeral" : znode.container() ? "container" : "persistent";
    }

    private static boolean lacksData(PastZnode znode) {
        return znode.data() == null && znode.stat().dataLength() > 0;
    }

    private static String value(PastZnode znode, int from) {
        byte[] data = znode.data();
        if (data == null) {
            return lacksData(znode) ? "(" + znode.stat().dataLength() + " bytes)" : "null";
        }
        if (Text.of(data) == null) {
            return "(" + data.length + " bytes, binary)";
        }
        return (from == 0 ? "" : "...") + OutputFormat.preview(Arrays.copyOfRange(data, from, data.length));
    }

    /** Returns the offset from which the previews of both values include their first difference. */
    private static int excerptStart(byte @Nullable [] old, byte @Nullable [] current) {
        int difference = old == null || current == null ? 0 : Arrays.mismatch(old, current);
        return old == null || difference <= 2 * CONTEXT_BYTES
                ? 0
                : OutputFormat.characterStart(old, difference - CONTEXT_BYTES);
    }
}
