package io.fluxkeeper.server.client;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.server.TestThreads;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.loop.Mailbox;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** A replica by script: a thread of its own that answers as the test says and remembers what it was told. */
final class ScriptedMailbox implements Mailbox, AutoCloseable {
    final FrontPort port = new FrontPort();
    final ConcurrentLinkedQueue<ReplicaInput> told = new ConcurrentLinkedQueue<>();

    private final ExecutorService replica = TestThreads.single("replica");
    private volatile BiConsumer<ReplicaInput, Drain> script = (input, out) -> {};
    private volatile boolean full;

    /** What a replica's effects would do in one drain. */
    record Drain(FrontPort port) {
        void reply(ReplyHandle handle, ServerReply reply) {
            handle.deliver(reply, reply.zxid());
        }

        void emit(long subscription, List<WatchItem> items) {
            port.emit(0, subscription, items); // the connection matters only for a stream that has ended
        }

        void end(long subscription, ServerReply.Refused why) {
            port.end(subscription, why);
        }

        void close(long connection, String reason) {
            port.close(connection, reason);
        }
    }

    /** What happens, on the replica's thread, on each input; each input is a drain of its own. */
    void script(BiConsumer<ReplicaInput, Drain> script) {
        this.script = script;
    }

    /** Answers every request so. */
    void answer(Function<ReplicaInput.Requested, ServerReply> answers) {
        script((input, out) -> {
            if (input instanceof ReplicaInput.Requested requested) {
                out.reply(requested.handle(), answers.apply(requested));
            }
        });
    }

    /** Whether the client lane is full. */
    void full(boolean full) {
        this.full = full;
    }

    /** Runs it on the replica's thread, as one drain. */
    void drain(Consumer<Drain> effects) {
        replica.execute(() -> {
            effects.accept(new Drain(port));
            port.endOfDrain();
        });
    }

    <T extends ReplicaInput> List<T> told(Class<T> type) {
        return told.stream().filter(type::isInstance).map(type::cast).toList();
    }

    @Override
    public void internal(ReplicaInput input) {
        take(input);
    }

    @Override
    public boolean client(ReplicaInput input) {
        if (full) {
            return false;
        }
        take(input);
        return true;
    }

    private void take(ReplicaInput input) {
        told.add(input);
        BiConsumer<ReplicaInput, Drain> now = script;
        drain(out -> now.accept(input, out));
    }

    @Override
    public boolean live(ReplicaInput input) {
        throw new AssertionError("clients have no business in the live lane");
    }

    @Override
    public void log(Iterable<? extends ReplicaInput> inputs, Runnable handled) {
        throw new AssertionError("clients have no business in the log lane");
    }

    @Override
    public void close() {
        replica.shutdownNow();
    }
}
