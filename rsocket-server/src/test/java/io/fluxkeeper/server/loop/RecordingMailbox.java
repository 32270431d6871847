package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Records the inputs of the internal lane, the only lane that the journal and the store use. */
public final class RecordingMailbox implements Mailbox {
    private final List<ReplicaInput> inputs = new CopyOnWriteArrayList<>();

    /** Runs on the producer's thread after an input is recorded. */
    volatile Consumer<ReplicaInput> whenInternal = input -> {};

    public List<ReplicaInput> inputs() {
        return inputs;
    }

    @Override
    public void internal(ReplicaInput input) {
        inputs.add(input);
        whenInternal.accept(input);
    }

    @Override
    public boolean live(ReplicaInput input) {
        throw new AssertionError("not by the live lane");
    }

    @Override
    public void log(Iterable<? extends ReplicaInput> all, Runnable handled) {
        throw new AssertionError("not by the log lane");
    }

    @Override
    public boolean client(ReplicaInput input) {
        throw new AssertionError("not by the clients' lane");
    }
}
