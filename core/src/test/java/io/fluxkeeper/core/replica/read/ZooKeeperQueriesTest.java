package io.fluxkeeper.core.replica.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.List;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ZooKeeperQueriesTest {

    private final StateHarness harness = new StateHarness();

    @Test
    void descendantCountIsStreamedAboveTheScanLimit() {
        harness.tellsEach = false;
        create("/a", null);
        create("/a/b", null);
        for (int i = 0; i < ZooKeeperQueries.COUNTED_MAX - 1; i++) {
            create("/a/b/" + i, null);
        }
        assertThat(count("/a"))
                .isInstanceOfSatisfying(
                        ServerReply.Counted.class,
                        counted -> assertThat(counted.count()).isEqualTo(ZooKeeperQueries.COUNTED_MAX));

        create("/a/b/more", null);

        assertThat(count("/a"))
                .isInstanceOfSatisfying(
                        ServerReply.StreamedCount.class,
                        streamed -> assertThat(
                                        StreamSupport.stream(streamed.parts().spliterator(), false)
                                                .mapToInt(part -> part)
                                                .sum())
                                .isEqualTo(ZooKeeperQueries.COUNTED_MAX + 1));
        assertThat(count("/")).isInstanceOf(ServerReply.Counted.class);
    }

    private ServerReply count(String path) {
        return ZooKeeperQueries.answer(
                harness.state,
                SessionId.NONE,
                List.of(),
                new FifoRequest.LookUp(FifoRequest.Subject.DESCENDANTS, path),
                true);
    }

    private void create(String path, @Nullable List<Acl> acl) {
        harness.write(new Operation.Create(path, null, CreateMode.PERSISTENT, acl));
    }
}
