package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.server.SinglePeerEnsemble.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Workers, including the assigner, randomly join, die, or are cut off for twice their session timeout. The seed
 * determines the sequence of these events.
 */
@Tag("slow")
class PartitionRoundsIT {
    private static final int ROUNDS = Integer.getInteger("partition.rounds", 3);
    private static final long SEED = Long.getLong("partition.seed", 1);
    private static final int PARTITIONS = 1_000;
    private static final int WORKERS_MAX = 8;
    private static final Duration SESSION = Duration.ofSeconds(2);

    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(3);

    private record Member(String name, FluxkeeperClient client, Disposable work) {}

    private final Random random = new Random(SEED);
    private final Partitions partitions = Partitions.of("/rounds", PARTITIONS);
    private final OwnershipTracker owners = new OwnershipTracker(PARTITIONS);
    private final List<Member> members = new ArrayList<>();
    private final List<Long> millisWithoutOwner = new ArrayList<>();
    private int joined;
    private int mustMove;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void partitionsNeverHaveTwoOwnersAndMovesAreMinimal() {
        System.out.printf("partition.seed=%d partition.rounds=%d%n", SEED, ROUNDS);
        join();
        join();
        settle();
        int gainsBefore = owners.gains();
        mustMove = 0;
        for (int round = 0; round < ROUNDS; round++) {
            int what = random.nextInt(3);
            if (members.size() < 2 || what == 0 && members.size() < WORKERS_MAX) {
                join();
            } else if (what == 1) {
                die();
            } else {
                pause();
            }
            settle();
        }
        int moved = owners.gains() - gainsBefore;
        long slowest =
                millisWithoutOwner.stream().mapToLong(Long::longValue).max().orElse(0);
        System.out.printf(
                "%d rounds: %d moved, %d must; at work again after a loss within %d ms, with sessions of %d ms%n",
                ROUNDS, moved, mustMove, slowest, SESSION.toMillis());
        System.out.println("each of them, in ms: " + millisWithoutOwner);
        members.forEach(member -> member.work().dispose());

        owners.assertNeverTwo();
        assertThat((double) moved).isLessThanOrEqualTo(1.2 * mustMove);
    }

    private void join() {
        FluxkeeperClient client = fluxkeeper.client(SESSION);
        String name = "worker-" + joined++;
        members.add(new Member(name, client, owners.work(partitions, client, Worker.named(name))));
        mustMove += PARTITIONS / members.size();
    }

    /** Simulates a crash by making the worker go silent. */
    private void die() {
        Member victim = members.remove(random.nextInt(members.size()));
        int had = (PARTITIONS + members.size()) / (members.size() + 1);
        mustMove += had;
        fluxkeeper.cutOff(victim.client());
        victim.work().dispose();
        long cut = System.nanoTime();
        await().atMost(SOON).until(() -> owners.owned() == PARTITIONS);
        millisWithoutOwner.add((System.nanoTime() - cut) / 1_000_000);
        fluxkeeper.close(victim.client());
    }

    private void pause() {
        Member paused = members.get(random.nextInt(members.size()));
        int had = PARTITIONS / members.size();
        mustMove += 2 * had;
        int gainsBefore = owners.gains();
        Mono<Long> enough = Mono.delay(SESSION.multipliedBy(2)).cache();
        enough.subscribe();
        fluxkeeper.cutOff(paused.client());
        long cut = System.nanoTime();
        await().atMost(SOON).until(() -> owners.gains() >= gainsBefore + had && owners.owned() == PARTITIONS);
        millisWithoutOwner.add((System.nanoTime() - cut) / 1_000_000);
        enough.block(SOON);
        fluxkeeper.reconnect(paused.client());
    }

    /** Waits until every worker is processing a fair share of the partitions. */
    private void settle() {
        FluxkeeperClient observer = members.get(0).client();
        await().atMost(SOON).untilAsserted(() -> {
            List<Integer> sizes = partitions.shares(observer).blockFirst(SOON).stream()
                    .map(share -> share.partitions().size())
                    .toList();
            assertThat(sizes)
                    .hasSize(members.size())
                    .allMatch(size -> size == PARTITIONS / members.size() || size == PARTITIONS / members.size() + 1);
            assertThat(owners.owned()).isEqualTo(PARTITIONS);
        });
        owners.assertNeverTwo();
    }
}
