package io.fluxkeeper.core.consensus.transcript;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prints one line per event: a message is sent, a batch becomes durable, or an entry is delivered. Omits hashes, membership states, and
 * the live lane unless requested.
 */
final class TranscriptPrinter implements BroadcastCluster.Observer {
    private static final Set<String> LEFT_OUT =
            Set.of("keepOld", "chain", "digest", "payload", "transfer", "ensembleId");

    private final TranscriptAdapter stage;
    private final List<String> lines = new ArrayList<>();
    boolean showLive;

    TranscriptPrinter(TranscriptAdapter stage) {
        this.stage = stage;
    }

    List<String> take() {
        List<String> taken = List.copyOf(lines);
        lines.clear();
        return taken;
    }

    void say(String line) {
        lines.add(line);
    }

    @Override
    public void left(PeerId from, PeerId to, PeerMessage message) {
        if (!(message instanceof MembershipState) && (showLive || message.lane() == PeerMessage.Lane.LOG)) {
            say(from + " -> " + to + "  " + words(message));
        }
    }

    void arrives(PeerId from, PeerId to, PeerMessage message, boolean arrives) {
        say(to + (arrives ? " hears " : " never hears ") + from + ": " + words(message));
    }

    @Override
    public void durable(PeerId peer, List<DurableRecord> records) {
        String words = records.stream()
                .filter(record -> !(record instanceof DurableRecord.MembershipUpdate))
                .map(this::words)
                .collect(Collectors.joining(", "));
        if (!words.isEmpty()) {
            say(peer + " on disk: " + words);
        }
    }

    @Override
    public void emitted(PeerId peer, Effect effect) {
        if (effect instanceof Effect.Deliver deliver) {
            say(peer + " delivers " + text(deliver.entry()));
        } else if (effect instanceof Effect.StatusChanged changed) {
            say(peer + " " + words(changed.status()));
        } else if (effect instanceof Effect.Disconnect disconnect) {
            say(peer + " closes the link to " + disconnect.peer() + ": " + disconnect.reason());
        } else if (effect instanceof Effect.ReadIndexReady ready) {
            say(peer + " answers read " + ready.token() + ": everything up to " + ready.zxid());
        } else if (effect instanceof Effect.ReadIndexLost lost) {
            say(peer + " cannot answer read " + lost.token());
        } else if (!(effect instanceof Effect.Send || effect instanceof Effect.Persist)) {
            say(peer + " " + words((Record) effect));
        }
    }

    private static String words(Effect.Status status) {
        return status.role()
                + (status.leader() == null || status.leader().value() == 0 ? "" : " of " + status.leader())
                + " epoch " + status.epoch()
                + (status.serving() ? " serving" : "")
                + (status.note() == null ? "" : " (" + status.note() + ")");
    }

    void state(BroadcastHost host) {
        if (!host.isUp()) {
            say(host.id() + " is down");
            return;
        }
        Effect.Status status = host.status();
        say(host.id() + " " + status.role() + " epoch " + status.epoch() + (status.serving() ? " serving" : "")
                + ", on disk up to "
                + host.disk().accepted().lastOr(host.disk().history().last())
                + ", committed " + host.broadcast().lastCommitted()
                + ", applied " + host.appliedZxids());
    }

    private String words(Record record) {
        String ours = stage.text(record);
        if (ours != null) {
            return ours;
        }
        StringBuilder words = new StringBuilder(record.getClass().getSimpleName());
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            if (!LEFT_OUT.contains(component.getName())) {
                words.append(' ').append(component.getName()).append('=').append(value(record, component));
            }
        }
        return words.toString();
    }

    private String words(PeerMessage message) {
        return words((Record) message);
    }

    private String words(DurableRecord durable) {
        return durable instanceof DurableRecord.Append append
                ? "Append " + text(append.entry())
                : words((Record) durable);
    }

    private String value(Record record, RecordComponent component) {
        try {
            component.getAccessor().setAccessible(true);
            Object value = component.getAccessor().invoke(record);
            return text(value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private String text(@Nullable Object value) {
        String ours = value == null ? null : stage.text(value);
        if (ours != null) {
            return ours;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(this::text).collect(Collectors.joining(" ", "[", "]"));
        }
        return value == null ? "none" : value.toString();
    }
}
