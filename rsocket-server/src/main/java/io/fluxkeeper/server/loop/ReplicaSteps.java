package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.replica.Replica;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.util.List;

/**
 * The replica operations that {@link ReplicaLoop} calls. Backed by a {@link Replica}, or by a stub in tests. Called
 * only on the replica thread.
 */
public interface ReplicaSteps {
    void handle(ReplicaInput input, long nowMillis, List<ReplicaEffect> effects);

    void endOfBatch(List<ReplicaEffect> effects);

    boolean hasMoreToDo();

    /**
     * Adapts a replica to the loop.
     *
     * @param size receives the replica's size figures, now and after each batch
     */
    static ReplicaSteps of(Replica replica, StateSize size) {
        size.publish(replica);
        SecurityWarning warning = new SecurityWarning();
        warning.check(replica);
        MembershipWarning members = new MembershipWarning();
        return new ReplicaSteps() {
            @Override
            public void handle(ReplicaInput input, long nowMillis, List<ReplicaEffect> effects) {
                replica.handle(input, nowMillis, effects);
            }

            @Override
            public void endOfBatch(List<ReplicaEffect> effects) {
                replica.endOfBatch(effects);
                warning.check(replica);
                members.check(replica);
                size.publish(replica);
            }

            @Override
            public boolean hasMoreToDo() {
                return replica.hasMoreToDo();
            }
        };
    }
}
