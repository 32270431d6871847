package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.replica.Replica;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the replica's membership warning whenever it changes. Used on the replica thread. */
final class MembershipWarning {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipWarning.class);

    private @Nullable String logged;

    void check(Replica replica) {
        String warning = replica.membershipWarning();
        if (warning != null && !warning.equals(logged)) {
            LOG.warn("{}", warning);
        }
        logged = warning;
    }
}
