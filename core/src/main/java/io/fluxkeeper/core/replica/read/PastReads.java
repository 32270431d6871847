package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.past.PastReader;
import io.fluxkeeper.core.past.PastScan;
import io.fluxkeeper.core.past.UndoScan;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.UndoLimits;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.timeline.TimelineScan;
import io.fluxkeeper.core.tree.EffectiveIdentities;
import io.fluxkeeper.core.undo.UndoBlock;
import io.fluxkeeper.core.undo.UndoLog;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Schedules reads of the past. One {@link PastScan} runs at a time, and reads one undo block per batch. */
final class PastReads {
    private static final long USAGE_STEP_BYTES = 1 << 20;
    private static final long USAGE_STEP_MILLIS = 600_000;

    final ReadTurns<ClientRequest.GetPast> turns;
    private final ReplicaContext context;
    private final ChangeLogReads store;
    private @Nullable Running running;
    private boolean loading;

    /** A scan, and the state and identities that it was started with. */
    private record Running(long connection, UndoScan scan, UndoLog log, PastReader reader) {}

    PastReads(ReplicaContext context, ResponseBudget responseBudget, ChangeLogReads store) {
        this.context = context;
        this.turns = new ReadTurns<>(context, responseBudget);
        this.store = store;
    }

    boolean hasMoreToDo() {
        return !loading && (running != null || turns.hasReady());
    }

    void serveNext() {
        if (!hasMoreToDo()) {
            return;
        }
        Running scanning = running;
        running = null;
        long connection = scanning == null ? turns.nextTurn() : scanning.connection();
        ReadTurns.Pending<ClientRequest.GetPast> read = turns.current(connection, PastReads::zxidOf);
        if (read == null) {
            return;
        }
        StateMachine state = context.state;
        if (!state.undo().isEnabled()) {
            turns.answer(connection, whyDisabled(state));
            return;
        }
        PastReader reader =
                new PastReader(EffectiveIdentities.of(read.from().identities(), state.tree()), state.enforcesAcls());
        if (scanning == null
                || !scanning.log().equals(state.undo())
                || !scanning.reader().equals(reader)
                || scanning.scan().isOutdated()) {
            PastScan scan = new PastScan(
                    state.undo(), state.tree(), read.request(), reader, state.applied(), state.lastTimeMillis());
            scanning = new Running(
                    connection,
                    read.request().timeline()
                            ? new TimelineScan(
                                    state.undo(),
                                    state.tree(),
                                    read.request(),
                                    reader,
                                    context.operators.allows(OperatorPolicy.Action.LIST_CLIENTS, reader.identities()),
                                    scan)
                            : scan,
                    state.undo(),
                    reader);
        }
        step(scanning, read.request());
    }

    private static @Nullable Zxid zxidOf(ClientRequest.GetPast request) {
        PointInTime at = request.at();
        return at == null ? null : at.zxid();
    }

    private static ServerReply whyDisabled(StateMachine state) {
        return ServerReply.Refused.of(
                state.applied(),
                ErrorCode.PAST_INCOMPLETE,
                "this ensemble keeps no past, because its setting " + SettingDefinition.UNDO_MILLIS + " is 0");
    }

    private void step(Running scanning, ClientRequest.GetPast request) {
        UndoBlock block = scanning.scan().nextBlock();
        if (block == null) {
            int replyBytesMax = context.config.bounds().replyBytesMax();
            ServerReply reply = scanning.scan().finish(context.state.applied(), replyBytesMax);
            turns.answer(
                    scanning.connection(),
                    request.at() == null && reply instanceof ServerReply.Past page
                            ? page.withLimits(limits(scanning.reader()))
                            : reply);
            return;
        }
        running = scanning;
        byte[] row = block.bytes();
        if (row == null) {
            loading = true;
            store.read(block.key(), 1, rows -> loaded(scanning, block.key(), rows.get(block.key())));
        } else {
            scanning.scan().read(row);
        }
    }

    /** The log's usage reflects znodes that the reader may not see, so it is only as exact as the reader's rights require. */
    private UndoLimits.@Nullable Usage usageFor(PastReader reader) {
        UndoLimits.Usage usage = context.state.undo().usage(context.nowMillis);
        if (reader.isUnrestricted()) {
            return usage;
        }
        if (!context.operators.allows(OperatorPolicy.Action.SHORTEN_PAST, reader.identities())) {
            return null;
        }
        return new UndoLimits.Usage(
                roundedDown(usage.bytes(), USAGE_STEP_BYTES) + USAGE_STEP_BYTES,
                roundedDown(usage.roomBytes(), USAGE_STEP_BYTES),
                roundedDown(usage.defaultRoomBytes(), USAGE_STEP_BYTES),
                roundedDown(usage.ageMillis(), USAGE_STEP_MILLIS) + USAGE_STEP_MILLIS);
    }

    private static long roundedDown(long value, long step) {
        return value - value % step;
    }

    private UndoLimits limits(PastReader reader) {
        Long undoable = Stream.of(context.state.undo().undoableBytes(), context.affordableDeleteBytes)
                .filter(Objects::nonNull)
                .min(Long::compare)
                .orElse(null);
        return new UndoLimits(
                context.state.semanticsVersion(), null, undoable, !context.broadcast.hasDiskSpace(), usageFor(reader));
    }

    private void loaded(Running scanning, String key, byte @Nullable [] row) {
        loading = false;
        if (row != null) {
            scanning.scan().read(row);
        } else if (scanning.log().equals(context.state.undo())
                && scanning.log().has(key)
                && turns.sizeOf(scanning.connection()) > 0) {
            running = null;
            turns.failToRead(scanning.connection(), "undo log");
        }
    }
}
