package io.fluxkeeper.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.front.PartialFrameBudget;
import io.fluxkeeper.server.tls.TestCertificates;
import io.fluxkeeper.server.tls.TlsTestClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests back-pressure and eviction when a TLS handler sits between the socket and the frame reader. */
@Tag("slow")
class FrameReaderTlsTest implements FrameReader.Gate {
    private static final int BUFFERED_BYTES_MAX = 100_000;

    private static SSLContext tls;

    private final EmbeddedChannel client = channel(true);
    private final EmbeddedChannel server = channel(false);
    private final PartialFrameBudget budget = new PartialFrameBudget(BUFFERED_BYTES_MAX);
    private final FrameReader reader = new FrameReader(0xfffff, this, budget.new FrameAccount(server, why -> {}));
    private boolean hasCapacity;

    @BeforeAll
    static void createCertificates(@TempDir Path directory) throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        tls = new TlsTestClient(certificates.ca(), certificates.of("peer")).context();
    }

    private static EmbeddedChannel channel(boolean isClient) {
        SSLEngine engine = tls.createSSLEngine();
        engine.setUseClientMode(isClient);
        return new EmbeddedChannel(new SslHandler(engine));
    }

    @BeforeEach
    void handshake() {
        server.pipeline().addLast(reader);
        while (!client.outboundMessages().isEmpty()) {
            transfer(client, server);
            transfer(server, client);
        }
        assertThat(server.pipeline().get(SslHandler.class).handshakeFuture().isSuccess())
                .isTrue();
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
    }

    /** Delivers all pending TLS records in one socket read. */
    private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf next = from.readOutbound(); next != null; next = from.readOutbound()) {
            all.writeBytes(next);
            next.release();
        }
        to.writeInbound(all);
    }

    @Override
    public boolean admits(ByteBuf in, int offset, int bytes) {
        reader.autoRead(hasCapacity);
        return hasCapacity;
    }

    @Override
    public void onEndOfInput() {
        throw new AssertionError("the client has not closed its side");
    }

    private void sendFrames(int count) {
        for (int i = 0; i < count; i++) {
            client.writeOutbound(Unpooled.buffer().writeInt(4).writeInt(i));
        }
        transfer(client, server);
    }

    @Test
    void waitingFramesAreDeliveredWithoutFurtherInput() {
        sendFrames(3);
        assertThat(server.inboundMessages()).isEmpty();

        hasCapacity = true;
        reader.resume();

        assertThat(server.inboundMessages()).hasSize(3);
    }

    @Test
    void readingStaysPausedWhileBufferedRecordsAreDecrypted() {
        sendFrames(3);

        assertThat(server.config().isAutoRead()).isFalse();
    }

    @Test
    void evictionFreesMemoryAtOnceAndSparesOtherConnections() {
        client.writeOutbound(Unpooled.buffer().writeInt(2_000).writeZero(100));
        transfer(client, server);
        assertThat(budget.counted()).isPositive();

        PartialFrameBudget.FrameAccount other = budget.new FrameAccount(new EmbeddedChannel(), why -> {});
        other.setBuffered(BUFFERED_BYTES_MAX, 0, 0);

        assertThat(budget.counted()).isEqualTo(BUFFERED_BYTES_MAX);
        assertThat(other.isClosed()).isFalse();
    }
}
