package io.fluxkeeper.core.replica.host;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.repair.RewriteProgress;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.store.StateMeta;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the reports of a store that repairs itself into inputs for the replica.
 *
 * @param mailbox must keep these inputs in order with the store's others
 */
public record RewriteInputs(Consumer<ReplicaInput> mailbox, Consumer<String> warnings, Runnable onReplaced)
        implements SelfRepairingStore.Listener {
    @Override
    public void onProgress(RewriteProgress progress) {
        mailbox.accept(new ReplicaInput.StoreRewriting(progress));
    }

    @Override
    public void onRewriteEnded(@Nullable StateMeta checkpoint) {
        mailbox.accept(new ReplicaInput.StoreRewriting(null));
        if (checkpoint != null) {
            mailbox.accept(new ReplicaInput.Consensus(new Input.Checkpointed(checkpoint.applied())));
        }
    }

    @Override
    public void warn(String message) {
        warnings.accept(message);
    }

    @Override
    public void onRepaired() {
        onReplaced.run();
    }
}
