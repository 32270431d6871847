package io.fluxkeeper.core.replica.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import org.junit.jupiter.api.Test;

class RequestKindsTest {
    @Test
    void everyRouteHasExactlyOneRow() {
        assertThat(RequestKinds.ALL.stream().<Routes.Route<?, ?>>map(RequestKind::route))
                .containsExactlyInAnyOrderElementsOf(Routes.ALL);
    }

    @Test
    void exactlyTheReadsHaveAnEstimateAndAnExecution() {
        assertThat(Routes.ALL)
                .allMatch(route -> (RequestKinds.of(route).read() != null)
                        == ClientRequest.ReadRequest.class.isAssignableFrom(route.request()));
    }

    @Test
    void everyWriteIsAudited() {
        assertThat(Routes.ALL)
                .filteredOn(route -> ClientRequest.WriteRequest.class.isAssignableFrom(route.request()))
                .allMatch(route -> RequestKinds.of(route).audited());
    }
}
