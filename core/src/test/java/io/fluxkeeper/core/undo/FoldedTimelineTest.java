package io.fluxkeeper.core.undo;

import static io.fluxkeeper.core.undo.UndoHarness.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.PastTimeline;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Accidents beside steady activity, as an operator sees them. */
class FoldedTimelineTest {
    private static final int OFFSETS = 30;

    private final Random random = new Random(1);
    private final Deque<String> waiting = new ArrayDeque<>();
    private UndoHarness peer = new UndoHarness(Rule.UNDO_AUTHORS.since(), 0);
    private int jobs;

    private final class Client {
        private final List<Identity> identities;
        private final SessionId session = peer.store.open();
        private long cxid;

        Client(String address) {
            this(new Identity("ip", address));
        }

        Client(Identity... identities) {
            this.identities = List.of(identities);
        }

        void write(Operation... operations) {
            WriteStamp stamp = new WriteStamp(session, ++cxid, cxid - 1);
            assertThat(peer.store
                            .apply(new Transaction.Write(stamp, session.value(), true, List.of(operations), identities))
                            .reply())
                    .isInstanceOf(ServerReply.MultiDone.class);
        }

        /** Writes the znodes in transactions of this size, one millisecond apart. */
        void inBatches(int count, int size, IntFunction<Operation> operation) {
            for (int from = 0; from < count; from += size) {
                write(IntStream.range(from, Math.min(count, from + size))
                        .mapToObj(operation)
                        .toArray(Operation[]::new));
                peer.store.timeMillis++;
            }
        }
    }

    private static Operation put(String path) {
        return new RecipeOperation.Put(ZnodePath.of(path), new byte[8]);
    }

    private static Operation delete(String path) {
        return new Operation.DeleteSubtree(ZnodePath.of(path), true);
    }

    private void fill(String prefix, int count) {
        IntStream.range(0, count).forEach(i -> peer.put(prefix + i, ""));
    }

    private void run(long millis, long stepMillis, IntConsumer step) {
        for (int i = 0; i < millis / stepMillis; i++) {
            step.accept(i);
            peer.store.timeMillis += stepMillis / 2 + random.nextLong(stepMillis);
        }
    }

    /** Adds a job, and finishes the oldest unless only a few are waiting. */
    private void passJob(String prefix, Client consumer) {
        waiting.add(prefix + jobs++);
        peer.put(waiting.getLast(), "");
        while (waiting.size() > 1 + random.nextInt(4)) {
            consumer.write(delete(waiting.remove()));
        }
    }

    private PastTimeline timeline(String path, TimelineQuery query) {
        return Objects.requireNonNull(
                peer.timeline(path, query, Identity.SUPER, true).summary());
    }

    private static List<String> lines(List<PastEvent> events) {
        return events.stream()
                .map(event -> event.path() + " " + (event.steady() ? "steadily" : event.count())
                        + (event.deletion() ? " deleted by " : " changed by ") + event.by())
                .toList();
    }

    private List<String> rows() {
        return lines(timeline("/", TimelineQuery.FOLDED).events());
    }

    @ParameterizedTest
    @CsvSource({"9, deploy-7, several clients, 10.0.1.1", "8, null, null, null", "7, null, null, null"})
    void aBadPushAndALargeDeleteStandOutBesideOffsetsAndAQueue(
            int version, String culprit, String committers, String worker) throws IOException {
        peer = new UndoHarness(version, version == 7 ? 128 << 20 : 0);
        fill("/app/flags/f", 12);
        fill("/app/config/n", 1_500);
        List<Client> owners = IntStream.range(0, OFFSETS)
                .mapToObj(i -> new Client("10.0.0." + i))
                .toList();
        Client consumer = new Client("10.0.1.1");
        IntConsumer work = step -> {
            IntStream.range(0, 3)
                    .map(i -> (3 * step + i) % OFFSETS)
                    .forEach(i -> owners.get(i).write(put("/app/offsets/p" + i)));
            passJob("/app/queue/job-", consumer);
        };
        Identity[] deploy = {new Identity("ip", "10.0.2.1"), new Identity(Users.SCHEME, "deploy-7")};
        run(5 * MINUTE, 125, work);
        Client push = new Client(deploy);
        Zxid good = peer.store.zxid;
        push.inBatches(12, 1, i -> put("/app/flags/f" + i));
        run(20 * MINUTE, 125, work);
        Client cleanup = new Client(deploy);
        Zxid whole = peer.store.zxid;
        cleanup.inBatches(1_000, 1_000, i -> delete("/app/config/n" + i));
        cleanup.write(delete("/app/config"));
        run(20 * MINUTE, 125, work);
        peer.checkpoint();

        List<PastEvent> events = timeline("/", TimelineQuery.FOLDED).events();
        assertThat(lines(events))
                .startsWith("/app/config 1501 deleted by " + culprit, "/app/flags 12 changed by " + culprit)
                .contains("/app/queue steadily deleted by " + worker, "/app/offsets steadily changed by " + committers)
                .hasSize(4);
        assertThat(events.get(0).before().zxid()).isEqualTo(whole);
        assertThat(events.get(0).earliest()).isNull();
        assertThat(events.get(0).session()).isEqualTo(version == 9 ? cleanup.session : null);
        assertThat(events.get(1).before().zxid()).isEqualTo(good);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commandsWithASessionEachAreSteadyTogether(boolean ownAddresses) {
        fill("/app/flags/f", 1);
        fill("/app/queue/old", 40);
        IntConsumer work = step -> {
            Client command = new Client(ownAddresses ? "10.1.0." + jobs : "127.0.0.1");
            command.write(put("/app/offsets/p" + step % OFFSETS));
            passJob("/app/queue/job-", command);
        };
        run(10 * MINUTE, 6_000, work);
        new Client("127.0.0.1").write(put("/app/flags/f0"));
        run(40 * MINUTE, 6_000, work);
        Client mistake = new Client("127.0.0.1");
        mistake.inBatches(40, 1, i -> delete("/app/queue/old" + i));
        mistake.write(delete(waiting.remove()));
        run(MINUTE, 6_000, work);

        assertThat(rows())
                .startsWith("/app/queue 41 deleted by 127.0.0.1", "/app/flags/f0 1 changed by 127.0.0.1")
                .hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({"/app/config, 1", "/app/config, 500", "/app/work, 1", "/app/work, 500"})
    void theAccidentsOfASteadyClientStandOutEvenUnderTheSameParent(String parent, int batch) {
        fill(parent + "/n", 1_501);
        fill(parent + "/f", 12);
        Client client = new Client("10.0.0.1");
        IntConsumer work = step -> {
            client.write(put("/app/work/p" + step % OFFSETS));
            passJob("/app/work/job-", client);
        };
        run(3 * MINUTE, 100, work);
        client.inBatches(12, batch, i -> put(parent + "/f" + i));
        run(MINUTE, 100, work);
        Zxid whole = peer.store.zxid;
        client.inBatches(1_501, batch, i -> delete(parent + "/n" + i));
        run(MINUTE, 100, work);

        assertThat(rows())
                .startsWith(parent + " 1501 deleted by 10.0.0.1", parent + " 12 changed by 10.0.0.1")
                .hasSize(4);
        assertThat(peer.timeline("/app", null, Identity.SUPER, true).timeline())
                .as("undelete offers the same range")
                .anyMatch(event ->
                        event.count() == 1_501 && whole.equals(event.before().zxid()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 500})
    void aConsumerThatDeletesItsOwnYoungBacklogStandsOut(int batch) {
        Client client = new Client("10.0.0.1");
        run(MINUTE, 100, step -> passJob("/app/queue/job-", client));
        peer.store.timeMillis += 1_000 - peer.store.timeMillis % 1_000;
        fill("/app/queue/n", 1_501);
        client.inBatches(1_501, batch, i -> delete("/app/queue/n" + i));
        peer.store.timeMillis += 1_000;
        run(MINUTE, 100, step -> passJob("/app/queue/job-", client));

        List<PastEvent> events = timeline("/", TimelineQuery.FOLDED).events();
        assertThat(events).extracting(PastEvent::steady).containsExactly(false, true);
        assertThat(events.get(0).count()).isEqualTo(1_501);
    }

    /** The workers take turns, so each replaces the values of the one before. */
    private IntConsumer committing(int workers) {
        List<Client> clients = IntStream.range(0, workers)
                .mapToObj(i -> new Client("10.0.0.1"))
                .toList();
        return step -> clients.get(step / OFFSETS % workers).write(put("/app/offsets/p" + step % OFFSETS));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false", "2, true"})
    void aResetOfBusyOffsetsIsOneRowThatCoversThemAll(int workers, boolean meanwhile) {
        IntConsumer work = committing(workers);
        run(15_000, 6, work);
        Client operator = new Client("10.0.0.2");
        Zxid good = peer.store.zxid;
        for (int i = 0; i < OFFSETS; i++) {
            operator.write(put("/app/offsets/p" + i));
            peer.store.timeMillis += 100;
            if (meanwhile) {
                IntStream.range(0, workers * OFFSETS).forEach(work);
            }
        }

        List<PastEvent> events = timeline("/", TimelineQuery.FOLDED).events();
        assertThat(lines(events))
                .containsExactly("/app/offsets 30 changed by 10.0.0.2", "/app/offsets steadily changed by 10.0.0.1");
        assertThat(events.get(0).before().zxid()).isEqualTo(good);
    }

    @ParameterizedTest
    @CsvSource({"1, 15000", "2, 15000", "2, 200000"})
    void workersAreSteadyFromTheirFirstWriteOn(int workers, long millis) {
        run(millis, 4, committing(workers));

        assertThat(rows()).containsExactly("/app/offsets steadily changed by 10.0.0.1");
    }

    @Test
    void workersThatUseUpEachMinutesAllowanceAtOnceAreSteady() {
        List<Client> workers = List.of(new Client("10.0.0.1"), new Client("10.0.0.1"));
        Operation write = new RecipeOperation.Put(ZnodePath.of("/app/state"), new byte[500_000]);
        run(150_000, 100, step -> workers.get(step % 2).write(write));

        assertThat(rows()).containsExactly("/app/state steadily changed by 10.0.0.1");
    }

    private List<Client> workers(int count) {
        return IntStream.range(0, count).mapToObj(i -> new Client("10.0.0.1")).toList();
    }

    @ParameterizedTest
    @CsvSource({"8, 5000", "200, 20000"})
    void heartbeatsInManyDirectoriesFoldAlthoughOnlySecondsOfThemAreKept(int bytes, int millis) {
        fill("/app/flags/f", 12);
        new Client("10.0.0.2").inBatches(12, 1, i -> put("/app/flags/f" + i));
        List<Client> workers = workers(40);
        for (int i = 0; i < 2 * millis; i++) {
            ZnodePath heartbeat = ZnodePath.of("/app/workers/w" + i % 40 + "/heartbeat");
            workers.get(i % 40).write(new RecipeOperation.Put(heartbeat, new byte[bytes]));
            peer.store.timeMillis += i % 2;
        }

        assertThat(rows())
                .containsExactly("/app/flags 12 changed by 10.0.0.2", "/app/workers steadily changed by 10.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/app/workers/w", "/app/w"})
    void laterAndLargerEventsInOtherDirectoriesDoNotPushOutABadPush(String prefix) {
        fill("/app/flags/f", 1);
        new Client("10.0.0.2").write(put("/app/flags/f0"));
        List<Client> workers = workers(40);
        for (int i = 0; i < 4 * 40; i++) {
            workers.get(i % 40).write(put(prefix + i % 40 + "/heartbeat"));
        }

        assertThat(rows()).contains("/app/flags/f0 1 changed by 10.0.0.2");
    }

    @Test
    void eventsInSubdirectoriesDoNotStandForABadPushToTheirParent() {
        fill("/app/f", 2);
        new Client("10.0.0.2").inBatches(2, 1, i -> put("/app/f" + i));
        List<Client> workers = workers(40);
        for (int i = 0; i < 4 * 40; i++) {
            workers.get(i % 40).write(put("/app/jobs/j" + i % 40 + "/status"));
        }

        assertThat(rows()).contains("/app 2 changed by 10.0.0.2");
    }

    /** The second deployment has no "old", and a program may create one of its znodes again afterwards. */
    @ParameterizedTest
    @CsvSource({
        "a b, 1, /app/config/a",
        "a b, 9, /app/config/a",
        "a b, 1, /app/config/b",
        "old a b, 1, ",
        "a old b, 1, ",
        "a b old, 1, ",
        "a b old, 9, "
    })
    void aDeploymentIsDeletedApartFromTheOneBefore(String first, int batch, @Nullable String recreated) {
        Client client = new Client("10.0.0.1");
        Zxid deployed = Zxid.ZERO;
        for (String names : List.of(first, "a b")) {
            List<String> paths = Stream.of(names.split(" "))
                    .map(name -> "/app/config/" + name)
                    .toList();
            paths.forEach(path -> peer.put(path, "after " + peer.store.zxid));
            deployed = peer.store.zxid;
            client.inBatches(paths.size(), batch, i -> delete(paths.get(i)));
        }
        if (recreated != null) {
            peer.put(recreated, "default");
        }

        PastEvent latest = timeline("/", TimelineQuery.FOLDED).events().get(0);
        if (first.endsWith("old") && batch == 1) {
            assertThat(latest.earliest()).as("it may be a recursive delete").isNotNull();
        } else {
            assertThat(latest.before().zxid()).isEqualTo(deployed);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "false, 40"})
    void aSteadyMarkerCastsNoDoubtOnARecursiveDelete(boolean sameSession, int minutes) {
        fill("/app/config", 3);
        Client program = new Client("10.0.0.1");
        run(minutes * MINUTE, 100, step -> {
            peer.put("/app/marker", "round " + step);
            peer.store.timeMillis += 20;
            program.write(delete("/app/marker"));
        });
        peer.put("/app/marker", "last");
        (sameSession ? program : new Client("10.0.0.2")).write(delete("/app"));

        assertThat(peer.timeline("/app", null, Identity.SUPER, true).timeline())
                .first()
                .matches(event -> event.root() && event.count() == 5 && event.earliest() == null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionsEarlierDeleteOfAPathCountsOnlyIfOlderZnodesFollow(boolean recursive) {
        Client client = new Client("10.0.0.1");
        peer.put("/app/limit", "500");
        client.write(delete("/app/limit"));
        Zxid first = peer.store.zxid;
        peer.store.timeMillis += MINUTE;
        peer.put("/app/limit", "10");
        client.write(delete(recursive ? "/app" : "/app/limit"));

        assertThat(timeline("/", TimelineQuery.FOLDED).events().get(0).earliest())
                .isEqualTo(recursive ? first : null);
    }

    @Test
    void aDefaultThatIsCreatedAfterARecursiveDeleteDoesNotHideItsFirstPart() {
        Client client = new Client("10.0.0.1");
        peer.put("/app/limit", "500");
        client.write(delete("/app/limit"));
        Zxid first = peer.store.zxid;
        peer.store.timeMillis += MINUTE;
        client.write(delete("/app"));
        peer.put("/app/limit", "10");

        assertThat(timeline("/app", TimelineQuery.FOLDED).events().get(0).earliest())
                .isEqualTo(first);
    }

    @Test
    void anotherSessionThatDeletesOneJobStandsOut() {
        Client consumer = new Client("127.0.0.1");
        run(MINUTE, 100, step -> passJob("/app/queue/job-", consumer));
        String job = waiting.remove();
        new Client("127.0.0.1").write(delete(job));
        run(MINUTE, 100, step -> passJob("/app/queue/job-", consumer));

        assertThat(rows()).containsExactly(job + " 1 deleted by 127.0.0.1", "/app/queue steadily deleted by 127.0.0.1");
    }

    @Test
    void jobsWithADirectoryEachAndOffsetsInManyDirectoriesFold() {
        Client client = new Client("10.0.0.1");
        run(10 * MINUTE, 100, step -> {
            client.write(put("/app/topics/t" + step % OFFSETS + "/offset"));
            if (step % 100 == 0) {
                fill("/app/jobs/j" + step + "/part", 20);
                client.write(delete("/app/jobs/j" + step));
            }
        });

        assertThat(rows())
                .containsExactlyInAnyOrder(
                        "/app/topics steadily changed by 10.0.0.1", "/app/jobs steadily deleted by 10.0.0.1");
    }

    @Test
    void repeatedPushesAndASlowRecursiveDeleteAreNotSteady() {
        fill("/app/config/n", 100);
        for (int push = 0; push < 8; push++) {
            peer.store.timeMillis += 10 * MINUTE;
            Client deploy = new Client("10.0.0.1");
            run(20_000, 200, i -> deploy.write(put("/app/config/n" + i)));
        }
        Client walk = new Client("10.0.0.1");
        run(100_000, 1_000, i -> walk.write(delete("/app/config/n" + i)));

        assertThat(rows()).hasSize(9).allMatch(row -> row.startsWith("/app/config 100 "));
    }

    @Test
    void moreSteadyCommandsThanTheScanHoldsDoNotPushOutAnOldAccident() {
        fill("/app/config/n", 3);
        new Client("10.0.0.2").write(delete("/app/config"));
        run(20_000 * 100, 100, step -> {
            peer.put("/app/queue/job-" + step, "");
            Client command = new Client("10.0.0.1");
            command.write(delete("/app/queue/job-" + step));
            peer.store.apply(new Transaction.ExpireSession(command.session, command.session.value()));
        });

        PastTimeline timeline = timeline("/", TimelineQuery.FOLDED);
        assertThat(lines(timeline.events()))
                .containsExactly("/app/config 4 deleted by 10.0.0.2", "/app/queue steadily deleted by 10.0.0.1");
        assertThat(timeline.events().get(1).count()).isEqualTo(20_000);
        assertThat(timeline.buckets()).hasSizeBetween(24, 120);
        assertThat(timeline.buckets().stream()
                        .mapToLong(PastTimeline.Bucket::deletes)
                        .sum())
                .isEqualTo(20_004);
    }

    @Test
    void aWindowSelectsWholeEventsAndClipsTheSteadyRowAndTheChart() {
        fill("/app/a/n", 10);
        fill("/app/b/n", 1);
        Client consumer = new Client("10.0.0.1");
        Client walk = new Client("10.0.0.2");
        long start = peer.store.timeMillis;
        for (int step = 0; step < 40; step++, peer.store.timeMillis += 10_000) {
            peer.put("/app/queue/job", "");
            consumer.write(delete("/app/queue/job"));
        }
        long middle = peer.store.timeMillis + 2_000;
        run(10_000, 1_000, i -> walk.write(delete("/app/a/n" + i)));
        peer.store.timeMillis += MINUTE;
        walk.write(put("/app/b/n0"));

        assertThat(lines(timeline("/", new TimelineQuery(middle, middle, true)).events()))
                .containsExactly("/app/a 10 deleted by 10.0.0.2");
        assertThat(lines(timeline("/app/b", TimelineQuery.FOLDED).events()))
                .containsExactly("/app/b/n0 1 changed by 10.0.0.2");
        PastTimeline early = timeline("/", new TimelineQuery(null, start + 20_000, true));
        assertThat(early.events()).singleElement().matches(event -> event.steady() && event.count() == 3);
        assertThat(early.buckets()).extracting(PastTimeline.Bucket::deletes).containsExactly(1L, 1L, 1L);
        assertThat(timeline("/", new TimelineQuery(null, start + 20_000, false)).events())
                .hasSize(3);
        assertThat(timeline("/app/queue", new TimelineQuery(null, null, false)))
                .matches(all -> all.omitted() > 0 && all.events().size() + all.omitted() == 40);
    }

    @Test
    void aReaderWhoMayNotListClientsSeesOnlyTheSession() {
        fill("/app/n", 1);
        Client client = new Client("10.0.0.1");
        client.write(delete("/app/n0"));

        assertThat(peer.timeline("/app", null, Identity.ANYONE, false).timeline())
                .extracting(PastEvent::by)
                .containsExactly("session " + client.session);
    }

    @Test
    void aLongPathIsNamedByAnAncestor() {
        String path = "/app/deep/" + "x".repeat(300);
        peer.put(path, "");
        peer.delete(path);

        assertThat(rows()).containsExactly("/app/deep 1 deleted by an operator");
    }
}
