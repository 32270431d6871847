package io.fluxkeeper.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.Routes;
import org.junit.jupiter.api.Test;

/** A new route fails here until it is listed as audited or as not audited. */
class RequestAuditTest {
    /** Each of these needs a line in {@code RequestAudit.Outcomes}. */
    @Test
    void routesThatChangeSomethingAreAudited() {
        assertThat(Routes.ALL.stream().filter(route -> RequestAudit.isAudited(route)))
                .containsExactlyInAnyOrder(
                        Routes.SESSION_OPEN,
                        Routes.SESSION_CLOSE,
                        Routes.ZNODE_CREATE,
                        Routes.ZNODE_SET,
                        Routes.ZNODE_DELETE,
                        Routes.ZNODE_MULTI,
                        Routes.ZNODE_WHEN,
                        Routes.ACL_SET,
                        Routes.SUBTREE_DELETE,
                        Routes.LOCK,
                        Routes.CONSUME,
                        Routes.AUTHENTICATE,
                        Routes.SETTINGS_CHANGE,
                        Routes.PEER_RELAY,
                        Routes.ENSEMBLE_HAND_OVER);
    }

    @Test
    void otherRoutesAreNotAudited() {
        assertThat(Routes.ALL.stream().filter(route -> !RequestAudit.isAudited(route)))
                .containsExactlyInAnyOrder(
                        Routes.SESSION_HEARTBEAT,
                        Routes.SESSION_ZNODES,
                        Routes.ZNODE_HISTORY,
                        Routes.SUBTREE_PAST,
                        Routes.ZNODE_GET,
                        Routes.ZNODE_EXISTS,
                        Routes.ZNODE_CHILDREN,
                        Routes.ZNODE_UNPIN,
                        Routes.ZNODE_SYNC,
                        Routes.ZNODE_MULTI_READ,
                        Routes.ZNODE_LIST,
                        Routes.ACL_GET,
                        Routes.ACL_CHECK,
                        Routes.WHO_AM_I,
                        Routes.WATCH,
                        Routes.OBSERVE,
                        Routes.ENSEMBLE_STATUS,
                        Routes.ENSEMBLE_MEMBERS,
                        Routes.SETTINGS_LIST,
                        Routes.PEER_CLIENTS,
                        Routes.PEER_MEASURE,
                        Routes.PEER_LOAD,
                        Routes.PEER_READ_ONLY);
    }
}
