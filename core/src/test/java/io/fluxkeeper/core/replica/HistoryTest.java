package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** History reads on a replica whose older change log blocks are only in the store. */
class HistoryTest {
    private static final ZnodePath PATH = ZnodePath.of("/a");
    private static final List<Identity> OPERATOR = List.of(Identity.SUPER);
    private static final List<Identity> ANYONE = List.of(Identity.ANYONE);
    private static final List<Acl> CLOSED = List.of(new Acl(Acl.WRITE, Identity.ANYONE));

    private final TreeMap<String, byte[]> stored = new TreeMap<>();
    private ReplicaHarness peer = peerKeeping(500_000);
    private ServerReply.History lastPage;
    private int pages;

    private static ReplicaHarness peerKeeping(long changes) {
        Map<String, Long> settings = new TreeMap<>(EnsembleSettings.DEFAULT.byName());
        settings.put("changeLogCountMax", changes);
        return new ReplicaHarness(EnsembleSettings.ofNames(settings)
                        .with(new TreeMap<>(
                                Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known(), "enforceAcls", 1L))))
                .leads();
    }

    private Zxid write(Operation... operations) {
        return peer.deliver(
                StateHarness.transaction(0, new Transaction.Write(null, 0, true, List.of(operations), OPERATOR)));
    }

    private static Operation create(String value, List<Acl> acl) {
        return new Operation.Create(PATH.value(), value.getBytes(StandardCharsets.UTF_8), CreateMode.PERSISTENT, acl);
    }

    private static Operation set(String value) {
        return new Operation.SetData(PATH, value.getBytes(StandardCharsets.UTF_8), -1);
    }

    private void writeOthers(int count) {
        for (int i = 0; i < count; i++) {
            write(new Operation.Create("/other-", new byte[400], CreateMode.PERSISTENT_SEQUENTIAL, null));
        }
    }

    private void moveLogToStore() {
        List<StateChange> rows = new ArrayList<>();
        peer.asked(ReplicaEffect.FlushRows.class)
                .forEach(flush -> rows.addAll(flush.delta().changes()));
        rows.addAll(peer.state().takeChanges());
        rows.stream().filter(row -> row.table() == StateTable.CHANGES).forEach(row -> {
            BinaryWriter out = new BinaryWriter(row.bytes());
            row.value().writeTo(out);
            stored.put(row.key(), Arrays.copyOf(out.array(), out.size()));
        });
        peer.state().committed(peer.state().applied(), 0);
        peer.forgetEffects();
    }

    private ReplicaInput load(ReplicaEffect.ReadChanges read) {
        assertThat(read.bytesMax()).isLessThan(300 << 10);
        Map<String, byte[]> rows = new HashMap<>();
        int bytes = 0;
        for (var row : stored.tailMap(read.fromKey()).entrySet()) {
            if (bytes < read.bytesMax()) {
                rows.put(row.getKey(), row.getValue());
                bytes += row.getValue().length;
            }
        }
        return new ReplicaInput.ChangesRead(rows);
    }

    private static ReplicaInput request(long connection, Zxid at, List<Identity> who) {
        return new ReplicaInput.Requested(
                connection,
                new ReplicaHarness.Call("" + connection),
                new ClientRequest.GetHistory(PATH, at, 2, 0, null, ReadStamp.NONE),
                new byte[16],
                who);
    }

    private ServerReply replyAfterLoads() {
        peer.asked(ReplicaEffect.ReadChanges.class).forEach(read -> peer.drain(load(read)));
        return peer.asked(ReplicaEffect.Reply.class).get(0).reply();
    }

    private ServerReply page(Zxid at, List<Identity> who) {
        peer.forgetEffects();
        peer.drain(request(1, at, who));
        return replyAfterLoads();
    }

    private List<String> history(Zxid from, List<Identity> who) {
        List<String> all = new ArrayList<>();
        Zxid at = from;
        pages = 0;
        do {
            lastPage = (ServerReply.History) page(at, who);
            lastPage.entries()
                    .forEach(entry -> all.add(entry.type()
                            + (entry.data() == null ? "" : " " + new String(entry.data(), StandardCharsets.UTF_8))));
            at = lastPage.next();
            assertThat(++pages).isLessThan(100);
        } while (at != null);
        return all;
    }

    private static void assertRejected(ServerReply reply, ErrorCode code) {
        assertThat(((ServerReply.Refused) reply).code()).isEqualTo(code);
    }

    @Test
    void listsTheResultOfEachTransactionAcrossDeletes() {
        write(create("never visible", null), set("one"));
        Zxid second = write(set("never visible"), set("two"));
        write(new Operation.Delete(PATH, -1));
        Zxid last = write(create("three", null));

        assertThat(history(null, ANYONE))
                .containsExactly("CREATED three", "DELETED", "DATA_CHANGED two", "CREATED one");
        assertThat(history(second, ANYONE)).containsExactly("DATA_CHANGED two", "CREATED one");
        assertThat(history(Zxid.ZERO, ANYONE)).isEmpty();
        assertRejected(page(new Zxid(last.value() + 1), ANYONE), ErrorCode.BAD_ARGUMENTS);
    }

    @Test
    void onlyTheCurrentValueOutlivesTheLog() {
        peer = peerKeeping(16);
        write(create("one", null));
        Zxid second = write(set("two"));
        writeOthers(20);

        assertThat(history(null, ANYONE)).containsExactly("DATA_CHANGED two");
        assertThat(lastPage.keptFrom()).isGreaterThan(second);
        write(set("three"));
        assertThat(history(second, ANYONE)).isEmpty();
    }

    @Test
    void openingAZnodeDoesNotRevealItsEarlierValues() {
        write(create("secret", CLOSED));
        write(set("published"));
        assertRejected(page(null, ANYONE), ErrorCode.NO_AUTH);
        write(new Operation.SetAcl(PATH, null, -1));
        write(set("new"));

        assertThat(history(null, ANYONE)).containsExactly("DATA_CHANGED new", "CREATED published");
        assertThat(history(null, OPERATOR))
                .containsExactly("DATA_CHANGED new", "DATA_CHANGED published", "CREATED secret");
    }

    @Test
    void recreatingAClosedZnodeDoesNotRevealItsValues() {
        Zxid leaked = write(create("closed too late", null));
        write(new Operation.SetAcl(PATH, CLOSED, -1));
        write(new Operation.Delete(PATH, -1));
        write(create("mine", null));

        assertThat(history(null, ANYONE)).containsExactly("CREATED mine", "DELETED");
        assertThat(history(leaked, ANYONE)).isEmpty();
    }

    @Test
    void endsWhereThePastAclsAreForgotten() {
        Zxid leaked = write(create("closed too late", null));
        write(new Operation.SetAcl(PATH, CLOSED, -1));
        for (int i = 0; i < 20; i++) {
            write(new Operation.SetAcl(
                    PATH,
                    List.of(new Acl(Acl.READ, Identity.ANYONE), new Acl(Acl.READ, new Identity("sasl", "u" + i))),
                    -1));
        }
        write(set("new"));

        assertThat(history(leaked, ANYONE)).isEmpty();
        assertThat(lastPage.keptFrom()).isGreaterThan(leaked);
    }

    @Test
    void aLongLogIsReadInBoundedPagesAndThenSkipped() {
        write(create("one", null));
        writeOthers(3_000);
        write(set("two"));
        assertThat(peer.drain(request(1, null, ANYONE)).asked(ReplicaEffect.Reply.class))
                .singleElement()
                .satisfies(first -> assertThat(((ServerReply.History) first.reply()).entries())
                        .hasSize(1));
        moveLogToStore();

        assertThat(history(null, ANYONE)).containsExactly("DATA_CHANGED two", "CREATED one");
        assertThat(pages).isBetween(6, 10);
        history(null, ANYONE); // the second read of a block builds its Bloom filter
        assertThat(history(null, ANYONE)).hasSize(2);
        assertThat(pages).isLessThan(4);
    }

    private Zxid storedValue() {
        Zxid first = write(create("one", null));
        writeOthers(200);
        write(set("two"));
        moveLogToStore();
        return first;
    }

    @Test
    void anAclChangeDuringALoadApplies() {
        peer.drain(request(1, storedValue(), ANYONE));
        write(new Operation.SetAcl(PATH, CLOSED, -1));

        assertRejected(replyAfterLoads(), ErrorCode.NO_AUTH);
    }

    @Test
    void aBlockThatTheStoreLacksIsAnErrorRatherThanAGap() {
        Zxid first = storedValue();
        stored.clear();

        assertRejected(page(first, ANYONE), ErrorCode.NOT_SERVING);
    }

    @Test
    void oneLoadIsInFlightAndSurvivesAClosedConnection() {
        Zxid first = storedValue();
        peer.drain(request(1, first, ANYONE), request(2, first, ANYONE)).drain(new ReplicaInput.ConnectionClosed(1));
        List<ReplicaEffect.ReadChanges> loads = peer.asked(ReplicaEffect.ReadChanges.class);
        assertThat(loads).hasSize(1);
        peer.forgetEffects();
        peer.drain(load(loads.get(0)));

        assertThat(((ServerReply.History) replyAfterLoads()).entries()).hasSize(1);
    }

    @Test
    void connectionsTakeTurnsWithOneScanPerBatch() {
        List<ReplicaEffect> effects = new ArrayList<>();
        for (long connection : new long[] {1, 1, 1, 2}) {
            peer.replica.handle(request(connection, null, ANYONE), 0, effects);
        }
        peer.replica.endOfBatch(effects);
        peer.replica.endOfBatch(effects);

        assertThat(effects)
                .filteredOn(ReplicaEffect.Reply.class::isInstance)
                .map(reply -> ((ReplicaEffect.Reply) reply).handle())
                .containsExactly(new ReplicaHarness.Call("1"), new ReplicaHarness.Call("2"));
    }
}
