package io.fluxkeeper.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.netty.NettyPipeline;

class AdminConnectionsTest {
    private static final byte[] MEBIBYTE = new byte[1 << 20];

    private final AdminConnections connections = new AdminConnections();

    private EmbeddedChannel connect(String host) {
        EmbeddedChannel channel = new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(host, 1);
            }
        };
        channel.pipeline().addLast(NettyPipeline.HttpCodec, new ChannelOutboundHandlerAdapter());
        connections.add(channel);
        return channel;
    }

    private static EmbeddedChannel withUnsentResponse(EmbeddedChannel channel) {
        ChannelFuture _ = channel.write(Unpooled.wrappedBuffer(MEBIBYTE));
        return channel;
    }

    @Test
    void unreadResponsesAreBoundedAndAnonymousClientsEvictNoOperator() {
        EmbeddedChannel operator = connect("127.0.0.1");
        assertThat(AdminConnections.of(operator).beginOperatorRequest()).isTrue();
        withUnsentResponse(withUnsentResponse(operator));

        List<EmbeddedChannel> strangers = Stream.generate(() -> withUnsentResponse(connect("127.0.0.1")))
                .limit(20)
                .toList();

        assertThat(strangers).filteredOn(EmbeddedChannel::isOpen).hasSize(4);
        assertThat(operator.isOpen()).isTrue();
    }

    @Test
    void onlyAnUnfinishedRequestTimesOut() {
        EmbeddedChannel finished = connect("127.0.0.1");
        EmbeddedChannel unfinished = connect("127.0.0.1");
        finished.writeInbound(
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/changes"),
                LastHttpContent.EMPTY_LAST_CONTENT);
        unfinished.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/znode"));

        for (EmbeddedChannel channel : List.of(finished, unfinished)) {
            channel.advanceTimeBy(AdminConnections.REQUEST_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            channel.runPendingTasks();
        }

        assertThat(finished.isOpen()).isTrue();
        assertThat(unfinished.isOpen()).isFalse();
    }

    @Test
    void evictsAConnectionOfTheAddressWithTheMostConnections() {
        EmbeddedChannel scraper = connect("127.0.0.2");

        List<EmbeddedChannel> flood =
                Stream.generate(() -> connect("127.0.0.1")).limit(300).toList();

        assertThat(scraper.isOpen()).isTrue();
        assertThat(flood).filteredOn(EmbeddedChannel::isOpen).isEqualTo(flood.subList(201, 300));
    }
}
