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
    /** The fields of a stat that describe the znode's children. */
    static final List<String> CHILD_FIELDS = List.of("cversion", "numChildren", "pzxid");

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

    /** Like {@link #of}, without the {@link #CHILD_FIELDS}. */
    static List<String> ofPast(Stat stat) {
        return of(stat).stream()
                .filter(line -> CHILD_FIELDS.stream().noneMatch(line::startsWith))
                .toList();
    }

    static String znodes(long count) {
        return count == 1 ? "1 znode" : count + " znodes";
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
        return quoted(Arrays.copyOf(data, characterStart(data, PREVIEW_BYTES))) + "...";
    }

    /** Returns the offset of the UTF-8 character that contains the byte at {@code offset}. */
    static int characterStart(byte[] data, int offset) {
        int start = offset;
        while (start > 0 && (data[start] & 0xc0) == 0x80) { // a UTF-8 continuation byte
            start--;
        }
        return start;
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
