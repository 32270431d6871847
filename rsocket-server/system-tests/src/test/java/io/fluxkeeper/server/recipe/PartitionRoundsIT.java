package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.fault.FaultSeed;
import io.fluxkeeper.server.fault.FaultyProxy;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Workers, including the assigner, randomly join, die, or are cut off for twice their session timeout. The seed
 * determines the sequence of these events.
 */
@Tag("long")
public class PartitionRoundsIT {
    private static final int ROUNDS = Integer.getInteger("partition.rounds", 3);
    private static final int PARTITIONS = 1_000;
    private static final int WORKERS_MAX = 8;
    private static final Duration SESSION = Duration.ofSeconds(2);

    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(3);

    /** @param wires a proxy in front of each peer */
    private record Member(FluxkeeperClient client, List<FaultyProxy> wires, Disposable work) {

        void close() {
            work.dispose();
            wires.forEach(FaultyProxy::heal);
            client.close().block(SOON);
            wires.forEach(FaultyProxy::close);
        }
    }

    private final Random random = new Random(FaultSeed.VALUE);
    private final Partitions partitions = Partitions.of("/rounds", PARTITIONS);
    private final OwnershipTracker owners = new OwnershipTracker(PARTITIONS);
    private final List<Member> members = new ArrayList<>();
    private final List<Long> millisWithoutOwner = new ArrayList<>();
    private List<HostPort> peers;
    private int joined;
    private int mustMove;

    @Test
    void partitionsNeverHaveTwoOwnersAndMovesAreMinimal() {
        check(fluxkeeper.ensemble().addresses(), Collections.nCopies(ROUNDS, this::anyEvent));
    }

    /** One worker joins, one is cut off, and one dies. */
    public void disturbWorkers(List<HostPort> addresses) {
        check(addresses, List.of(this::join, this::pause, this::die));
    }

    private void check(List<HostPort> addresses, List<Runnable> events) {
        peers = addresses;
        try {
            run(events);
        } finally {
            members.forEach(Member::close);
        }
    }

    private void run(List<Runnable> events) {
        join();
        join();
        settle();
        int gainsBefore = owners.gains();
        mustMove = 0;
        for (Runnable event : events) {
            event.run();
            settle();
        }
        int moved = owners.gains() - gainsBefore;
        long slowest =
                millisWithoutOwner.stream().mapToLong(Long::longValue).max().orElse(0);
        System.out.printf(
                "%d rounds: %d moved, %d must; at work again after a loss within %d ms, with sessions of %d ms%n",
                events.size(), moved, mustMove, slowest, SESSION.toMillis());
        System.out.println("each of them, in ms: " + millisWithoutOwner);
        members.forEach(member -> member.work().dispose());

        owners.assertNeverTwo();
        assertThat((double) moved).isLessThanOrEqualTo(1.2 * mustMove);
    }

    private void anyEvent() {
        int what = random.nextInt(3);
        if (members.size() < 2 || what == 0 && members.size() < WORKERS_MAX) {
            join();
        } else if (what == 1) {
            die();
        } else {
            pause();
        }
    }

    private void join() {
        List<FaultyProxy> wires =
                peers.stream().map(peer -> new FaultyProxy(peer.port())).toList();
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(wires.stream().map(FaultyProxy::address).toArray(String[]::new))
                .givenAddressesOnly()
                .sessionTimeout(SESSION)
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        members.add(new Member(client, wires, owners.work(partitions, client, Worker.named("worker-" + joined++))));
        mustMove += PARTITIONS / members.size();
    }

    /** Simulates a crash by making the worker go silent. */
    private void die() {
        Member victim = members.remove(random.nextInt(members.size()));
        int had = (PARTITIONS + members.size()) / (members.size() + 1);
        mustMove += had;
        victim.wires().forEach(FaultyProxy::cut);
        victim.work().dispose();
        long cut = System.nanoTime();
        await().until(() -> owners.owned() == PARTITIONS);
        millisWithoutOwner.add((System.nanoTime() - cut) / 1_000_000);
        victim.close();
    }

    private void pause() {
        Member paused = members.get(random.nextInt(members.size()));
        int had = PARTITIONS / members.size();
        mustMove += 2 * had;
        int gainsBefore = owners.gains();
        Mono<Long> enough = Mono.delay(SESSION.multipliedBy(2)).cache();
        enough.subscribe();
        paused.wires().forEach(FaultyProxy::cut);
        long cut = System.nanoTime();
        await().until(() -> owners.gains() >= gainsBefore + had && owners.owned() == PARTITIONS);
        millisWithoutOwner.add((System.nanoTime() - cut) / 1_000_000);
        enough.block(SOON);
        paused.wires().forEach(FaultyProxy::heal);
    }

    /** Waits until every worker is processing a fair share of the partitions. */
    private void settle() {
        FluxkeeperClient observer = members.get(0).client();
        await().untilAsserted(() -> {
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
