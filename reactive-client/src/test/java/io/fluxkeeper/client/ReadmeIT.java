package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.opened;
import static io.fluxkeeper.client.ClientFixture.stat;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import example.Configuration;
import io.fluxkeeper.core.protocol.ClientRequest.CloseSession;
import io.fluxkeeper.core.protocol.ClientRequest.Observe;
import io.fluxkeeper.core.protocol.ClientRequest.OpenSession;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that {@code docs/client.md} shows its samples as they are compiled, and that they work. */
class ReadmeIT {
    private static final Path MODULE =
            Files.exists(Path.of("reactive-client")) ? Path.of("reactive-client") : Path.of("");

    @ParameterizedTest
    @ValueSource(strings = {"Configuration.java", "Member.java"})
    void readmeSampleMatchesTheCompiledSource(String file) throws IOException {
        String sample = Files.readString(MODULE.resolve("src/test/java/example").resolve(file));
        assertThat(Files.readString(MODULE.resolve("docs/client.md"))).contains("```java\n" + sample + "```\n");
    }

    @Test
    void readmeSampleBehavesAsDocumented() {
        try (TestServer server = TestServer.start()) {
            CompletableFuture<Void> sample =
                    CompletableFuture.runAsync(() -> Configuration.main(new String[] {server.address()}));
            server.expect(OpenSession.class).reply(opened(zxid(1), 0, 10));
            TestServer.Received<Observe> observe = server.expect(Observe.class);
            assertThat(observe.request.depth()).isZero();
            observe.send(new WatchItem.Reset(zxid(4)));
            observe.send(new WatchItem.Present(zxid(4), ZnodePath.of("/config"), stat(2), bytes("{\"requests\":1}")));
            observe.send(new WatchItem.Exact(zxid(4)));
            observe.send(new WatchItem.Changed(
                    zxid(5), 0, true, EventType.DATA_CHANGED, ZnodePath.of("/config"), stat(5), bytes("{}")));
            observe.refuse(ClientFixture.refused(ErrorCode.NO_AUTH, 6)); // ends the stream
            server.expect(CloseSession.class).reply(new ServerReply.SessionClosed(zxid(7)));
            assertThat(sample).failsWithin(SOON);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
