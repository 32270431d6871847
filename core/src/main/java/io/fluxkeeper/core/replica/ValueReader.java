package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.journal.ValueFiles;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.value.ValueCondition;
import io.fluxkeeper.core.value.ValueName;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The host's side of {@link ReplicaEffect.ReadValue}: reads values in order, and holds a read back while its value is being
 * repaired. The replica bounds the reads in flight. One thread reads; any may {@link #add}.
 */
public final class ValueReader {
    private record Pending(ReplicaEffect.ReadValue read, long hold) {}

    private final ValueFiles values;
    private final Consumer<ReplicaInput> mailbox;

    /** Its own lock. */
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    /** Whether the first read has found its value damaged. */
    private boolean awaitsRepair;

    /** @param wakeUp called on any thread when {@link #readNext} may have something to do again */
    public ValueReader(ValueFiles values, Consumer<ReplicaInput> mailbox, Runnable wakeUp) {
        this.values = values;
        this.mailbox = mailbox;
        values.damage().reportTo((name, condition) -> {
            mailbox.accept(new ReplicaInput.ValueChecked(name, condition));
            wakeUp.run();
        });
    }

    /** Never waits for the disk. */
    public void add(ReplicaEffect.ReadValue read) {
        Pending next = new Pending(read, values.holds().hold(read.name().zxid()));
        synchronized (pending) {
            pending.add(next);
        }
    }

    public boolean isIdle() {
        return first() == null;
    }

    private @Nullable Pending first() {
        synchronized (pending) {
            return pending.peek();
        }
    }

    /** @return whether a read has ended; false if there is none, or if it waits for a repair */
    public boolean readNext() throws IOException {
        Pending first = first();
        if (first == null) {
            return false;
        }
        ValueName name = first.read.name();
        if (awaitsRepair && values.damage().conditionOf(name) == ValueCondition.DAMAGED) {
            return false;
        }
        boolean whole = values.read(name, first.read.into()) == ValueFiles.Found.WHOLE;
        awaitsRepair = !whole && values.damage().unreadable(name) == ValueCondition.DAMAGED;
        if (awaitsRepair) {
            return false;
        }
        synchronized (pending) {
            pending.remove();
        }
        values.holds().release(first.hold);
        long number = first.read.number();
        mailbox.accept(whole ? new ReplicaInput.ValuesRead(number) : new ReplicaInput.ReadFailed(number, name));
        return true;
    }

    /** A value for another peer; null if there is no intact copy here. If there should be one, this peer repairs it too. */
    public byte @Nullable [] readForPeer(ValueName name) throws IOException {
        if (!values.shouldHave(name)) {
            return null;
        }
        byte[] value = new byte[name.length()];
        if (values.read(name, value) == ValueFiles.Found.WHOLE) {
            return value;
        }
        if (values.damage().conditionOf(name) == ValueCondition.INTACT) {
            values.damage().unreadable(name);
        }
        return null;
    }
}
