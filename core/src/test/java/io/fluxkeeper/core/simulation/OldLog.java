package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.simulation.check.Model;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Plays the leader of an old release: logs writes at an old semantics version in place of the first steps of the raise. The faults of a
 * run thus leave each peer with another part of an old log, and with another checkpoint of it.
 */
final class OldLog {
    private static final int WRITES_MAX = 120;

    private final SplittableRandom random;
    private final int version;
    private final List<String> paths = new ArrayList<>(List.of("/old", "/old/a", "/old/a/b", "/old/c"));
    private int writesLeft;

    OldLog(SplittableRandom random) {
        this.random = random;
        this.version = random.nextInt(SemanticsVersion.FOUNDING, SemanticsVersion.OLDEST_SERVED + 1);
        this.writesLeft = random.nextInt(WRITES_MAX);
        if (!Rule.RESERVED_PATHS.holdsAt(version)) {
            paths.addAll(
                    List.of("/zookeeper/users", "/zookeeper/users/a", "/zookeeper/users/a/b", "/zookeeper/members"));
        }
    }

    int version() {
        return version;
    }

    /** Returns an old write in place of a step of the raise, until the old log is complete. Any other proposal stays as it is. */
    byte[] insteadOf(byte[] proposal, Model model) {
        Transaction replaced = TransactionCodec.decode(proposal);
        boolean fromClient = replaced.origin().number() != 0;
        boolean raises =
                replaced.body() instanceof Transaction.ChangeSettings || replaced.body() instanceof Transaction.Write;
        if (writesLeft == 0 || fromClient || !raises) {
            return proposal;
        }
        writesLeft--;
        Transaction.Write write = new Transaction.Write(null, 0, false, List.of(operation(model)), List.of());
        return TransactionCodec.encode(new Transaction(replaced.timeMillis(), replaced.origin(), write));
    }

    /** Returns an operation that succeeds, because a leader pauses after a step that has failed. */
    private Operation operation(Model model) {
        ZnodePath path = ZnodePath.of(paths.get(random.nextInt(paths.size())));
        while (model.node(path.parent().value(), model.last()) == null) {
            path = path.parent();
        }
        byte[] data = new byte[random.nextInt(4) == 0 ? BlobRef.LENGTH_MIN : 8];
        random.nextBytes(data);
        if (model.node(path.value(), model.last()) == null) {
            return new Operation.Create(path.value(), data, CreateMode.PERSISTENT, null);
        }
        return random.nextInt(3) == 0
                        && model.children(path.value(), model.last()).isEmpty()
                ? new Operation.Delete(path, Operation.ANY_VERSION)
                : new Operation.SetData(path, data, Operation.ANY_VERSION);
    }
}
