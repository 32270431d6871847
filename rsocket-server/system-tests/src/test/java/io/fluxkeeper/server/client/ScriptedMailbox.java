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

/** A scripted replica. It runs on its own thread, responds as the test specifies, and records its inputs. */
final class ScriptedMailbox implements Mailbox, AutoCloseable {
    final FrontPort port = new FrontPort();
    final ConcurrentLinkedQueue<ReplicaInput> told = new ConcurrentLinkedQueue<>();

    private final ExecutorService replica = TestThreads.single("replica");
    private volatile BiConsumer<ReplicaInput, Drain> script = (input, out) -> {};
    private volatile boolean full;

    /** Performs the effects that a replica would produce in one batch. */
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

    /** Sets the handler that runs on the replica thread for each input. Each input is a separate batch. */
    void script(BiConsumer<ReplicaInput, Drain> script) {
        this.script = script;
    }

    /** Responds to every request with the given function. */
    void answer(Function<ReplicaInput.Requested, ServerReply> answers) {
        script((input, out) -> {
            if (input instanceof ReplicaInput.Requested requested) {
                out.reply(requested.handle(), answers.apply(requested));
            }
        });
    }

    /** Sets whether the client lane is full. */
    void full(boolean full) {
        this.full = full;
    }

    /** Runs the effects on the replica thread, as one batch. */
    void drain(Consumer<Drain> effects) {
        replica.execute(() -> {
            effects.accept(new Drain(port));
            port.endOfBatch();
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
