package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.Stat;
import org.jspecify.annotations.Nullable;

/** Formats an event as one line. */
final class EventFormatter {
    private final boolean withData;

    EventFormatter(boolean withData) {
        this.withData = withData;
    }

    String text(TreeEvent event) {
        String position = position(event);
        StringBuilder line = new StringBuilder()
                .append(position == null ? event.zxid() : position)
                .append(' ')
                .append(type(event));
        if (event instanceof TreeEvent.OfZnode znodeEvent) {
            line.append(' ').append(znodeEvent.path());
            appendState(line, znodeEvent);
        }
        return line.toString();
    }

    private void appendState(StringBuilder line, TreeEvent.OfZnode znodeEvent) {
        Stat stat = znodeEvent.stat();
        if (stat != null) {
            line.append(" version ").append(stat.version());
            if (withData) {
                byte[] data = znodeEvent.data();
                line.append(' ').append(data == null ? "null" : OutputFormat.quoted(data));
            }
        }
    }

    JsonLine json(TreeEvent event) {
        JsonLine line = new JsonLine().put("zxid", event.zxid().toString()).put("type", type(event));
        if (event instanceof TreeEvent.OfZnode znodeEvent) {
            line.put("path", znodeEvent.path().value()).putStat(znodeEvent.stat());
            if (withData) {
                line.putData(znodeEvent.data());
            }
        }
        String position = position(event);
        return position == null ? line : line.put("position", position);
    }

    /**
     * Returns the value to pass to {@code --from} in order to resume a watch after this event. Returns null for events
     * that are part of the initial state, because a watch cannot resume from the middle of that state.
     */
    static @Nullable String position(TreeEvent event) {
        ChangePosition position = event.position();
        return position == null ? null : position.toString();
    }

    static String type(TreeEvent event) {
        if (event instanceof TreeEvent.Changed changed) {
            return changed.type().name();
        }
        return event instanceof TreeEvent.Present ? "PRESENT" : event instanceof TreeEvent.Reset ? "RESET" : "EXACT";
    }
}
