package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.past.PastReader;
import io.fluxkeeper.core.past.PastScan;
import io.fluxkeeper.core.past.UndoScan;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.timeline.TimelineScan;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A state machine with an undo log, whose past is read as a peer reads it: blocks come from the store's rows. */
final class UndoHarness {
    static final long MINUTE = 60_000;

    final StateHarness store;

    /** A log of semantics version 7. */
    UndoHarness(long bytesMax) {
        this(Rule.UNDO.since(), bytesMax);
    }

    UndoHarness(int semanticsVersion, long bytesMax) {
        store = new StateHarness(new StateMachine(EnsembleSettings.DEFAULT.with(new TreeMap<>(Map.of(
                SemanticsVersion.SETTING,
                (long) semanticsVersion,
                SettingDefinition.ENFORCE_ACLS,
                1L,
                SettingDefinition.UNDO_BYTES_MAX,
                bytesMax)))));
        store.tellsEach = false;
        store.timeMillis = 100 * MINUTE + 1;
    }

    UndoLog log() {
        return store.state.undo();
    }

    /** Applies a transaction as an operator, and returns the point just after it. */
    PointInTime write(Operation... operations) {
        Applied applied =
                store.apply(new Transaction.Write(null, 0, true, List.of(operations), List.of(Identity.SUPER)));
        assertThat(applied.reply()).isInstanceOf(ServerReply.MultiDone.class);
        return PointInTime.of(store.zxid);
    }

    PointInTime put(String path, String text) {
        return write(new RecipeOperation.Put(ZnodePath.of(path), ZnodeData.text(text)));
    }

    PointInTime delete(String path) {
        return write(new Operation.DeleteSubtree(ZnodePath.of(path), true));
    }

    void set(String setting, long value) {
        store.apply(new Transaction.ChangeSettings(new TreeMap<>(Map.of(setting, value))));
    }

    /** Makes a checkpoint, and checks that a restarted peer would have the same log. */
    void checkpoint() throws IOException {
        store.tellStore();
        store.state.committed(store.zxid, 0);
        assertThat(store.reloaded().undo().weight()).isEqualTo(log().weight());
    }

    PastScan scan(ClientRequest.GetPast request, Identity who) {
        StateMachine state = store.state;
        return new PastScan(
                log(),
                state.tree(),
                request,
                new PastReader(List.of(who), true),
                state.applied(),
                state.lastTimeMillis());
    }

    byte[] rowOf(UndoBlock block) {
        return block.bytes() == null ? store.table(StateTable.UNDO).get(block.key()) : block.bytes();
    }

    ServerReply finish(UndoScan scan) {
        for (UndoBlock block; (block = scan.nextBlock()) != null; ) {
            scan.read(rowOf(block));
        }
        return scan.finish(store.zxid, 1 << 20);
    }

    static ClientRequest.GetPast request(String path, @Nullable PointInTime at, @Nullable String after) {
        return new ClientRequest.GetPast(ZnodePath.of(path), at, null, false, after, 0, null, ReadStamp.NONE);
    }

    ServerReply page(String path, @Nullable PointInTime at, @Nullable String after, Identity who) {
        return finish(scan(request(path, at, after), who));
    }

    ServerReply.Past timeline(String path, @Nullable TimelineQuery query, Identity who, boolean seesClients) {
        ClientRequest.GetPast request = new ClientRequest.GetPast(
                ZnodePath.of(path), null, null, false, null, 0, 0, ReadStamp.NONE, false, null, true, query);
        PastReader reader = new PastReader(List.of(who), true);
        return (ServerReply.Past)
                finish(new TimelineScan(log(), store.state.tree(), request, reader, seesClients, scan(request, who)));
    }

    /** Returns the error code, or each path with its text or status. */
    @SuppressWarnings("MixedMutabilityReturnType")
    List<String> past(String path, PointInTime at, Identity who) {
        List<String> lines = new ArrayList<>();
        String after = null;
        do {
            ServerReply reply = page(path, at, after, who);
            if (reply instanceof ServerReply.Refused refused) {
                return List.of(refused.code().name());
            }
            ServerReply.Past page = (ServerReply.Past) reply;
            lines.addAll(linesOf(page));
            after = page.next();
        } while (after != null);
        return lines;
    }

    static List<String> linesOf(ServerReply.Past page) {
        return page.entries().stream()
                .map(entry -> entry.path() + "="
                        + (entry.then() == null ? entry.status() : entry.then().text()))
                .toList();
    }

    List<String> past(String path, PointInTime at) {
        return past(path, at, Identity.SUPER);
    }

    PastReach reach(String path, Identity who) {
        return ((ServerReply.Past) page(path, null, null, who)).reach();
    }

    /** Whether any row of the store contains the text. */
    boolean stores(String text) {
        store.tellStore();
        return store.rows.values().stream()
                .flatMap(table -> table.values().stream())
                .anyMatch(row -> new String(row, StandardCharsets.ISO_8859_1).contains(text));
    }
}
