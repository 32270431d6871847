package io.fluxkeeper.core.state;

import static io.fluxkeeper.core.state.StateHarness.create;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.Avoidance;
import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeOperation.Disposition;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.write.RecipeChecks;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.tree.QueueScan;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recipe operations on unusual input, and on znodes that were changed manually. */
class RecipeLimitsTest {
    private static final ZnodePath QUEUE = ZnodePath.of("/q");

    private final StateHarness harness = new StateHarness();
    private SessionId session;
    private long cxid;

    @BeforeEach
    void start() {
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) Rule.RECIPES.since(), "enforceAcls", 1L))));
        session = harness.open();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repeatedUnlockVisitsTheLockNodesOnce(boolean byOwner) {
        ZnodePath lock = ZnodePath.of("/" + "l".repeat(1_000));
        Zxid token = write(new RecipeOperation.Lock(lock, LockKind.PERMIT, 900, 900, null))
                .zxid();
        if (!byOwner) {
            session = harness.open();
            cxid = 0;
        }
        Operation[] unlocks = new Operation[1_000];
        Arrays.fill(unlocks, new RecipeOperation.Unlock(lock, token));
        harness.tellsEach = false;

        // Allocation measures the work without depending on the machine's speed.
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(write(unlocks)).isInstanceOf(ServerReply.MultiDone.class);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(30 << 20);
        assertThat(harness.state.tree().locks().nodes(lock, token)).hasSize(byOwner ? 0 : 900);
    }

    @Test
    void claimPassesAnOverlongNameAndThenReportsIt() {
        Zxid consumer = write(
                        new RecipeOperation.Join(QUEUE, null, false),
                        create("/q/ready/" + "a".repeat(16_000)),
                        create("/q/ready/b"))
                .zxid();

        claim(consumer);
        assertThat(harness.stat("/q/claims/b")).isNotNull();
        assertThat(claim(consumer)).asString().contains("BAD_ARGUMENTS", "at most 256 characters, not 16000");
    }

    @Test
    void queueThatHasSwitchedToLongNumbersKeepsItsOrder() {
        Operation put = new RecipeOperation.Enqueue(QUEUE, null, 500, 0L, 10);
        write(put, new Operation.SetData(QUEUE.child("ready"), ZnodeData.text(QueueLayout.LONG_NUMBERS), -1));
        List<String> names = Stream.of(write(put, put), write(put))
                .flatMap(reply -> ((ServerReply.MultiDone) reply).results().stream())
                .map(result -> ((OperationResult.Created) result).path().name())
                .toList();
        assertThat(names).hasSize(3).doesNotHaveDuplicates().isSorted();
        assertThat(names.get(0)).isGreaterThan("500-2147483647");
    }

    @Test
    void finishWithAnOverlongNameIsRejectedBeforeItIsLogged() {
        assertThat(RecipeChecks.violation(new RecipeOperation.Finish(
                        QUEUE, "e".repeat(1 << 20), Zxid.ZERO, Disposition.DONE, 0L, 0L, null)))
                .isEqualTo("the name of a queue element must have at most 256 characters, not 1048576");
    }

    @Test
    void readOnlyElementCanFailAndItsReasonHasTheSameAcl() {
        List<Acl> readOnly = List.of(new Acl(Acl.READ, Identity.ANYONE));
        Zxid consumer = write(
                        new RecipeOperation.Join(QUEUE, null, false),
                        new Operation.Create("/q/ready/e", null, CreateMode.PERSISTENT, readOnly))
                .zxid();

        assertThat(write(new RecipeOperation.Finish(
                        QUEUE, "e", claim(consumer).zxid(), Disposition.FAIL, 0L, 0L, "why")))
                .isInstanceOf(ServerReply.MultiDone.class);
        String failed = "/q/failed/" + ElementName.afterFailure("e", consumer, Avoidance.NONE);
        assertThat(harness.state.tree().get(failed + "/reason").acl()).isEqualTo(readOnly);
    }

    /** Older clients had no directory of consumers, so their queues may not allow one to be created. */
    @Test
    void firstConsumerNeedsNoPermissionOnTheQueueItself() {
        write(
                new RecipeOperation.Enqueue(QUEUE, null, 500, 0L, 1),
                new Operation.SetAcl(QUEUE, List.of(new Acl(Acl.READ, Identity.ANYONE)), -1));

        assertThat(write(new RecipeOperation.Join(QUEUE, null, false))).isInstanceOf(ServerReply.MultiDone.class);
    }

    @Test
    void aClaimCostsTheSameBesideManyRunningJobs() {
        harness.tellsEach = false;
        Zxid consumer = write(new RecipeOperation.Join(QUEUE, null, false)).zxid();
        Operation[] puts = new Operation[900];
        Arrays.fill(puts, new RecipeOperation.Enqueue(QUEUE, null, 500, 0L, 10_000));
        IntStream.range(0, 6).forEach(batch -> write(puts));
        bytesOfClaims(consumer, 50);

        long besideFew = bytesOfClaims(consumer, 100);
        bytesOfClaims(consumer, 4_850);

        assertThat(bytesOfClaims(consumer, 100)).isLessThan(2 * besideFew);
        assertThat(harness.stat("/q/claims").numChildren()).isEqualTo(5_100);
    }

    private long bytesOfClaims(Zxid consumer, int count) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        IntStream.range(0, count).forEach(each -> claim(consumer));
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /** Peers have scanned a queue at different times, so what they remember must never affect a claim. */
    @ParameterizedTest
    @ValueSource(ints = {0, 15_000})
    void aScanFindsTheUnclaimedElementsAfterAnyChanges(int padding) {
        harness.tellsEach = false;
        write(new RecipeOperation.Join(QUEUE, null, false));
        Random random = new Random(1);
        TreeSet<String> ready = new TreeSet<>();
        TreeSet<String> claims = new TreeSet<>();
        for (int step = 0; step < 500; step++) {
            Operation[] changes = new Operation[1 + random.nextInt(3)];
            for (int i = 0; i < changes.length; i++) {
                String name = random.nextInt(padding == 0 ? 40 : 400)
                        + List.of("", "-", "ü", " ").get(random.nextInt(4))
                        + "x".repeat(padding);
                boolean claim = random.nextInt(3) == 0;
                String path = (claim ? "/q/claims/" : "/q/ready/") + name;
                Set<String> names = claim ? claims : ready;
                boolean added = !names.remove(name) && names.add(name);
                changes[i] = added ? create(path) : new Operation.Delete(ZnodePath.of(path), -1);
            }
            assertThat(write(changes)).isInstanceOf(ServerReply.MultiDone.class);
            int count = random.nextInt(step % 100 == 99 ? 1_000 : 5);

            assertThat(new QueueScan(harness.state.tree(), QueueLayout.of(QUEUE))
                            .offer(count, 1, 0)
                            .take("a", count))
                    .isEqualTo(ready.stream()
                            .filter(name -> !claims.contains(name))
                            .limit(count)
                            .toList());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {7, 8})
    void onlyVersion8PassesAHundredAvoidedElements(long version) {
        harness.apply(new Transaction.ChangeSettings(new TreeMap<>(Map.of(SemanticsVersion.SETTING, version))));
        write(new RecipeOperation.Join(QUEUE, null, false), create("/q/ready/good"));
        Zxid consumer = write(new RecipeOperation.Join(QUEUE, null, false)).zxid();
        for (int n = 0; n < 100; n++) {
            write(create(
                    "/q/ready/" + n + "-not-" + QueueLayout.consumerName(consumer) + "-until-99999999999999-failed-1"));
        }

        claim(consumer);

        assertThat(harness.stat("/q/claims").numChildren()).isEqualTo(version == 7 ? 0 : 1);
    }

    private ServerReply claim(Zxid consumer) {
        return harness.apply(new Transaction.Claim(session, session.value(), QUEUE, consumer, 1, List.of()))
                .reply();
    }

    private ServerReply write(Operation... operations) {
        cxid++;
        return harness.apply(new Transaction.Write(
                        new WriteStamp(session, cxid, cxid - 1), session.value(), true, List.of(operations), List.of()))
                .reply();
    }
}
