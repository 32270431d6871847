package io.fluxkeeper.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicaMailboxTest {
    private final AtomicInteger wakeUps = new AtomicInteger();
    private final List<String> handled = new ArrayList<>();

    @Test
    void servesEachLaneInOrderAndGivesEveryLaneItsQuotaInEachRound() {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(10, 10, 100, 2));
        for (int i = 1; i <= 3; i++) {
            mailbox.client(input(400 + i));
            mailbox.log(List.of(input(300 + i)), () -> {});
            mailbox.live(input(200 + i));
            mailbox.internal(input(100 + i));
        }

        assertThat(drain(mailbox)).isEqualTo(12);

        assertThat(handled)
                .containsExactly("101", "102", "201", "202", "301", "302", "401", "402", "103", "203", "303", "403");
        assertThat(mailbox.isEmpty()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"LIVE", "LOG"})
    void noMessageOvertakesTheNewsOfItsLink(ReplicaMailbox.LaneName lane) {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(10, 10, 100, 2));
        ReplicaInput linkUp = new ReplicaInput.Consensus(new Input.LinkUp(new PeerId(2), 1));
        ReplicaInput message = input(9);
        List<ReplicaInput> order = new ArrayList<>();
        mailbox.live(input(1));

        // The link comes up while the replica is past the internal lane, and behind more than that lane's quota.
        mailbox.drain(input -> {
            if (order.isEmpty()) {
                List.of(input(2), input(3), input(4), linkUp).forEach(mailbox::internal);
                if (lane == ReplicaMailbox.LaneName.LIVE) {
                    mailbox.live(message);
                } else {
                    mailbox.log(List.of(message), () -> {});
                }
            }
            order.add(input);
        });

        assertThat(order).hasSize(6).endsWith(linkUp, message);
    }

    @Test
    void rejectsClientInputWhenFullAndAcceptsAgainWhenThereIsRoom() {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(10, 3, 2, 1));
        IntStream.range(0, 3).forEach(i -> assertThat(mailbox.client(input(i))).isTrue());

        assertThat(mailbox.client(input(3))).isFalse();
        assertThat(mailbox.refused(ReplicaMailbox.LaneName.CLIENTS)).isEqualTo(1);

        assertThat(drain(mailbox)).isEqualTo(2);
        assertThat(mailbox.client(input(4))).isTrue();
        assertThat(mailbox.waiting(ReplicaMailbox.LaneName.CLIENTS)).isEqualTo(2);
    }

    @Test
    void rejectsLiveMessagesWhenFullButNeverInternalInputs() {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(1, 1, 100, 10));
        for (int i = 0; i < 50; i++) {
            mailbox.internal(input(i));
        }

        assertThat(mailbox.live(input(100))).isTrue();
        assertThat(mailbox.live(input(101))).isFalse();
        assertThat(drain(mailbox)).isEqualTo(51);
    }

    @Test
    void releasesFullyHandledLogFramesInOrder() {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(10, 10, 100, 2));
        mailbox.log(List.of(input(1), input(2), input(3)), () -> handled.add("first frame"));
        mailbox.log(List.of(), () -> handled.add("empty frame"));
        mailbox.log(List.of(input(4)), () -> handled.add("last frame"));
        mailbox.client(input(9));

        drain(mailbox);
        assertThat(handled).containsExactly("1", "2", "9", "3", "4");
        mailbox.releaseFrames();
        mailbox.releaseFrames();

        assertThat(handled)
                .as("each once")
                .containsExactly("1", "2", "9", "3", "4", "first frame", "empty frame", "last frame");
    }

    @Test
    void countsTheMissedTicksOfAPausedReplicaAsOne() {
        ReplicaMailbox mailbox = mailbox(MailboxBounds.DEFAULT);
        mailbox.tick();
        mailbox.tick();
        mailbox.tick();

        drain(mailbox);
        assertThat(handled).containsExactly("tick");

        mailbox.tick();
        drain(mailbox);
        assertThat(handled).containsExactly("tick", "tick");
    }

    @Test
    void endsABatchAtItsSizeLimit() {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(10, 100, 10, 5));
        IntStream.range(0, 30).forEach(i -> mailbox.client(input(i)));

        assertThat(drain(mailbox)).isEqualTo(10);
        assertThat(mailbox.isEmpty()).isFalse();
    }

    @Test
    void batchWithATickHandlesAllQueuedInputs() {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(10, 100, 10, 5));
        IntStream.range(0, 30).forEach(i -> mailbox.client(input(i)));
        mailbox.log(List.of(input(100), input(101)), () -> {});
        mailbox.tick();

        assertThat(drain(mailbox)).isEqualTo(33);
        assertThat(handled).startsWith("tick").contains("29", "101");
    }

    @Test
    void wakesTheReplicaOnlyForAcceptedInputs() {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(10, 1, 10, 5));
        mailbox.client(input(1));
        mailbox.client(input(2));
        mailbox.internal(input(3));
        mailbox.live(input(4));
        mailbox.log(List.of(input(5)), () -> {});
        mailbox.tick();
        mailbox.tick();

        assertThat(wakeUps).hasValue(5);
    }

    /**
     * Producers race for a lane of 64 slots while it is drained. Every accepted input arrives once, in producer order.
     */
    @Test
    void losesAndDuplicatesNothingUnderConcurrentProducers() throws InterruptedException {
        int producers = 3;
        int inputsEach = 3_000;
        MailboxBounds bounds = new MailboxBounds(64, 64, 128, 16);
        ReplicaMailbox mailbox = new ReplicaMailbox(bounds, () -> {});
        List<Thread> threads = new ArrayList<>();
        for (int producer = 0; producer < producers; producer++) {
            int first = producer * inputsEach;
            threads.add(new Thread(() -> {
                for (int i = 0; i < inputsEach; i++) {
                    while (!mailbox.client(input(first + i))) {
                        Thread.onSpinWait();
                    }
                }
            }));
        }
        threads.forEach(Thread::start);

        int[] next = new int[producers];
        int[] most = new int[1];
        int seen = 0;
        while (seen < producers * inputsEach) {
            most[0] = Math.max(most[0], mailbox.waiting(ReplicaMailbox.LaneName.CLIENTS));
            seen += mailbox.drain(input -> {
                int number = (int) ((ReplicaInput.Cancelled) input).subscription();
                if (number % inputsEach != next[number / inputsEach]++) {
                    throw new AssertionError("out of order: " + number);
                }
            });
            if (mailbox.isEmpty()) {
                Thread.onSpinWait();
            }
        }
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(next).containsOnly(inputsEach);
        assertThat(mailbox.isEmpty()).isTrue();
        assertThat(most[0])
                .as("one over for each producer that is about to be refused")
                .isLessThanOrEqualTo(64 + producers);
    }

    private ReplicaMailbox mailbox(MailboxBounds bounds) {
        return new ReplicaMailbox(bounds, wakeUps::incrementAndGet, () -> 0);
    }

    private int drain(ReplicaMailbox mailbox) {
        return mailbox.drain(input -> handled.add(name(input)));
    }

    private static String name(ReplicaInput input) {
        return input instanceof ReplicaInput.Cancelled numbered
                ? Long.toString(numbered.subscription())
                : input instanceof ReplicaInput.Consensus consensus && consensus.input() instanceof Input.Tick
                        ? "tick"
                        : input.toString();
    }

    private static ReplicaInput input(long number) {
        return new ReplicaInput.Cancelled(number);
    }

    @Test
    void aFullLaneStillTakesAFewInputsOfAnotherConnection() {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(10, 5, 100, 10));
        ClientSource flood = new ClientSource();
        ClientSource other = new ClientSource();

        assertThat(IntStream.range(0, 9).filter(i -> mailbox.client(flood, input(i))))
                .hasSize(5);
        assertThat(IntStream.range(0, 9).filter(i -> mailbox.client(other, input(i))))
                .hasSize(ReplicaMailbox.INPUTS_ALWAYS_ACCEPTED);
    }

    @Test
    void costlyInputsOfOneConnectionDelayNeitherOthersNorTheEndOfTheBatch() {
        // Each input takes a millisecond.
        ReplicaMailbox mailbox = new ReplicaMailbox(MailboxBounds.DEFAULT, () -> {}, () -> handled.size() * 1_000_000L);
        ClientSource flood = new ClientSource();
        IntStream.range(0, 1_000).forEach(i -> mailbox.client(flood, input(i)));
        mailbox.client(new ClientSource(), input(5_000));
        mailbox.tick();

        assertThat(drain(mailbox)).isLessThan(50);
        assertThat(handled)
                .as("a connection that waited with the tick is heard")
                .contains("5000");

        mailbox.client(new ClientSource(), input(6_000));
        mailbox.client(flood, input(1_000));
        assertThat(drain(mailbox)).isLessThan(50);
        assertThat(handled).contains("6000");

        while (!mailbox.isEmpty()) {
            drain(mailbox);
        }
        handled.removeAll(List.of("tick", "5000", "6000"));
        assertThat(handled)
                .isEqualTo(IntStream.rangeClosed(0, 1_000)
                        .mapToObj(Integer::toString)
                        .toList());
    }

    @Test
    void taskRunsAfterEarlierClientInputsEvenIfTheLaneIsFull() {
        ReplicaMailbox mailbox = mailbox(new MailboxBounds(10, 2, 100, 10));
        ClientSource source = new ClientSource();
        mailbox.client(source, input(1));
        mailbox.client(source, input(2));

        mailbox.afterClientInputs(source, () -> handled.add("task"));

        assertThat(drain(mailbox)).isEqualTo(2);
        assertThat(handled).containsExactly("1", "2", "task");
        assertThat(mailbox.isEmpty()).isTrue();
    }
}
