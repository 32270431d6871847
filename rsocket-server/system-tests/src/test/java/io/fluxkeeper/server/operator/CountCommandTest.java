package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.operator.CommandLines.Run;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the counts of znodes and bytes per subtree. */
class CountCommandTest {

    @RegisterExtension
    static final FluxkeeperExtension FLUXKEEPER = FluxkeeperExtension.peers(1);

    private static CommandLines commands;

    /** {@code /wide} has more children than a page, and the last of them has children too. */
    @BeforeAll
    static void fill() {
        FluxkeeperClient client = FLUXKEEPER.client();
        commands = new CommandLines(FLUXKEEPER.ensemble().addresses());
        client.raw().create("/app", new byte[7]).block(SOON);
        client.raw().create("/app/wide", null).block(SOON);
        for (int page = 0; page < 3; page++) {
            int first = page * 900;
            client.raw()
                    .multi(IntStream.range(first, first + 900)
                            .<Operation>mapToObj(i -> create("/app/wide/%04d".formatted(i), 1))
                            .toList())
                    .block(SOON);
        }
        client.raw().create("/app/wide/2699/deep", new byte[1_000]).block(SOON);
        client.raw().create("/app/wide/2699/deep/er", new byte[50]).block(SOON);
        client.raw().create("/app/small", new byte[3]).block(SOON);
        client.raw().create("/app/small/a", new byte[2_000]).block(SOON);
        client.raw().create("/app/leaf", new byte[3]).block(SOON);
    }

    private static Operation create(String path, int bytes) {
        return new Operation.Create(path, new byte[bytes], CreateMode.PERSISTENT, null);
    }

    @Test
    void eachChildIsCountedWithItsDescendants() {
        assertThat(commands.run("count", "/app")).isEqualTo(new Run(0, """
                ZNODES  BYTES  PATH
                2707    5763   /app
                2703    3750   /app/wide
                2       2003   /app/small
                1       3      /app/leaf
                """, ""));
        assertThat(commands.run("--json", "count", "-n", "1", "/app").lines())
                .containsExactly(
                        "{\"path\":\"/app\",\"znodes\":2707,\"bytes\":5763}",
                        "{\"path\":\"/app/wide\",\"znodes\":2703,\"bytes\":3750}",
                        "{\"path\":null,\"znodes\":3,\"bytes\":2006,\"others\":2}");
        assertThat(commands.run("count", "-n", "1", "/app").out()).endsWith("\n3       2006   (2 more)\n");
        assertThat(commands.run("count", "/app/leaf").lines())
                .containsExactly("ZNODES  BYTES  PATH", "1       3      /app/leaf");
    }

    @Test
    void largestZnodesAreFoundByDataSizeOrChildCount() {
        assertThat(commands.run("biggest", "--top", "2", "/app")).isEqualTo(new Run(0, """
                BYTES  CHILDREN  PATH
                2000   0         /app/small/a
                1000   1         /app/wide/2699/deep
                """, ""));
        assertThat(commands.run("--json", "biggest", "--children", "-n", "2", "/app")
                        .lines())
                .containsExactly(
                        "{\"path\":\"/app/wide\",\"bytes\":0,\"children\":2700}",
                        "{\"path\":\"/app\",\"bytes\":7,\"children\":3}");
    }

    @Test
    void unreadableZnodesAreReported() {
        FluxkeeperClient client = FLUXKEEPER.client();
        client.raw().create("/shut", null).block(SOON);
        client.raw()
                .create(CreateSpec.of("/shut/in")
                        .data(new byte[5])
                        .acl(List.of(new Acl(Acl.ALL, new Identity("ip", "10.0.0.1")))))
                .block(SOON);
        assertThat(commands.run("count", "/shut"))
                .isEqualTo(
                        new Run(
                                1,
                                "ZNODES  BYTES  PATH\n2       0      /shut\n1       0      /shut/in\n",
                                "fluxkeeper: NO_AUTH: 1 znode could not be read; the result omits their data and descendants\n"));
    }

    @Test
    void invalidArgumentsAreReported() {
        assertThat(commands.run("count", "/none"))
                .isEqualTo(new Run(1, "", "fluxkeeper: NO_NODE: /none does not exist\n"));
        assertThat(commands.run("biggest", "-n", "0", "/").err())
                .contains("--top: the number of entries must be 1 to 10000, not '0'");
    }
}
