package io.fluxkeeper.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.TooBusyException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests how calls are queued for the client's event loop. The tests run the loop's tasks manually. */
class CallQueueTest {
    private final Queue<Runnable> turns = new ArrayDeque<>();
    private final List<ClientCall<?>> received = new ArrayList<>();
    private final PendingCalls pending = new PendingCalls(3);
    private Consumer<ClientCall<?>> receiver = received::add;
    private final CallQueue inbox = new CallQueue(turns::add, call -> receiver.accept(call));

    private TestCall submit() {
        return new TestCall().submitTo(inbox, pending);
    }

    @Test
    void theLoopIsWokenOnceAndGetsTheCallsInOrder() {
        List<TestCall> calls = List.of(submit(), submit(), submit());
        assertThat(received).isEmpty();
        assertThat(turns).hasSize(1);
        turns.remove().run();
        assertThat(received).containsExactlyElementsOf(calls);

        received.get(0).releaseSlot();
        submit();
        assertThat(turns).as("it is woken again").hasSize(1);
    }

    @Test
    void callArrivingDuringProcessingIsHandledInTheSameIteration() {
        TestCall second = new TestCall();
        receiver = call -> {
            received.add(call);
            if (call != second) {
                second.submitTo(inbox, pending);
            }
        };
        TestCall first = submit();
        turns.remove().run();
        assertThat(received).containsExactly(first, second);
        assertThat(turns).isEmpty();
    }

    @Test
    void callOverTheLimitFailsImmediatelyUntilASlotIsFreed() {
        TestCall first = submit();
        submit();
        submit();
        TestCall tooMany = submit();
        assertThat(tooMany.failure())
                .isInstanceOf(TooBusyException.class)
                .hasMessage("3 calls are pending, which is this client's limit; slow down and retry");
        tooMany.releaseSlot(); // no effect: the rejected call never held a slot

        first.releaseSlot();
        first.releaseSlot();
        assertThat(submit().failure()).isNull();
        assertThat(submit().failure()).isInstanceOf(TooBusyException.class);
        turns.remove().run();
        assertThat(received).hasSize(4).doesNotContain(tooMany);
    }

    @Test
    void failingCallDoesNotAffectOthers() {
        RuntimeException defect = new IllegalStateException("as a test wants it");
        TestCall first = submit();
        TestCall second = submit();
        receiver = call -> {
            if (call == first) {
                throw defect;
            }
            received.add(call);
        };
        turns.remove().run();
        assertThat(first.failure()).isSameAs(defect);
        assertThat(received).containsExactly(second);
    }
}
