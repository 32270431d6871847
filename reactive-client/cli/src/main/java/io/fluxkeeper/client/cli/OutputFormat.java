package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.inspect.Text;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.znode.Stat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Output formatting shared by several commands. */
final class OutputFormat {
    private static final int NAME_WIDTH = 16;
    private static final int PREVIEW_BYTES = 80;
    private static final String BETWEEN_COLUMNS = "  ";

    private OutputFormat() {}

    /** Formats all eleven fields of a stat, one per line. */
    static List<String> of(Stat stat) {
        String owner = owner(stat);
        return List.of(
                field("czxid", stat.czxid()),
                field("mzxid", stat.mzxid()),
                field("ctime", Instant.ofEpochMilli(stat.ctime())),
                field("mtime", Instant.ofEpochMilli(stat.mtime())),
                field("version", stat.version()),
                field("cversion", stat.cversion()),
                field("aversion", stat.aversion()),
                field("ephemeralOwner", owner == null ? "none" : owner),
                field("dataLength", stat.dataLength()),
                field("numChildren", stat.numChildren()),
                field("pzxid", stat.pzxid()));
    }

    /** Returns the session that owns an ephemeral znode; null for a persistent znode. */
    static @Nullable String owner(Stat stat) {
        return stat.ephemeralOwner().equals(SessionId.NONE)
                ? null
                : stat.ephemeralOwner().toString();
    }

    /** Aligns the columns, without trailing blanks. */
    static List<String> table(List<List<String>> cells) {
        // Escape the cells before measuring the column widths, because escaping can make a cell longer.
        List<List<String>> rows = cells.stream()
                .map(row -> row.stream().map(TerminalOutput::escape).toList())
                .toList();
        int[] widths = new int[rows.get(0).size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        List<String> lines = new ArrayList<>();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                String cell = row.get(i);
                line.append(cell).append(" ".repeat(widths[i] - cell.length())).append(BETWEEN_COLUMNS);
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    /** Quotes or base64-encodes the data so that it fits on one line. */
    static String quoted(byte[] data) {
        String text = Text.of(data);
        return text == null ? Text.BASE64 + Text.base64(data) : JsonLine.quote(text);
    }

    /** Like {@link #quoted}, but cuts long data at a character boundary and marks the cut. */
    static String preview(byte[] data) {
        if (data.length <= PREVIEW_BYTES) {
            return quoted(data);
        }
        int end = PREVIEW_BYTES;
        while (end > 0 && (data[end] & 0xc0) == 0x80) { // a UTF-8 continuation byte
            end--;
        }
        return quoted(Arrays.copyOf(data, end)) + "...";
    }

    private static String field(String name, Object value) {
        return name + " ".repeat(NAME_WIDTH - name.length()) + value;
    }

    /**
     * Whether the event's data is missing because it is damaged on every reachable peer. Call this only for a stream
     * that requested data; in other streams, every event lacks its data.
     */
    static boolean lacksData(TreeEvent.OfZnode znode) {
        Stat stat = znode.stat();
        return znode.data() == null && stat != null && stat.dataLength() > 0;
    }
}
