package io.fluxkeeper.link;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.dns.DatagramDnsQuery;
import io.netty.handler.codec.dns.DatagramDnsQueryDecoder;
import io.netty.handler.codec.dns.DatagramDnsResponse;
import io.netty.handler.codec.dns.DatagramDnsResponseEncoder;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsAddressResolverGroup;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.netty.resources.LoopResources;

/** Resolves names with Docker's settings. The only name server is the test's own, on 127.0.0.1. */
class SearchListTest {
    private static final List<String> DOCKER = List.of("search a.test b.test", "options ndots:0");
    private static final Map<String, String> RECORDS = Map.of(
            "peer-1.b.test.", "127.0.0.2",
            "peer-1.peers.a.test.", "127.0.0.3",
            "container.", "127.0.0.4",
            "container.a.test.", "127.0.0.5",
            "silent.a.test.", "127.0.0.6");

    private final LoopResources loops = LoopResources.create("test-search", 1, true);
    private final EventLoop loop = loops.onClient(false).next();
    private final List<String> asked = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    private Channel server;

    @BeforeEach
    void startNameServer() throws InterruptedException {
        server = new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(new DatagramDnsQueryDecoder(), new DatagramDnsResponseEncoder(), new Zone());
                    }
                })
                .bind("127.0.0.1", 0)
                .sync()
                .channel();
    }

    @AfterEach
    void stop() {
        server.close().syncUninterruptibly();
        loops.disposeLater(Duration.ZERO, SOON).block(SOON);
    }

    @ParameterizedTest
    @CsvSource({
        "peer-1, 127.0.0.2, peer-1. peer-1.a.test. peer-1.b.test.",
        "peer-1.peers, 127.0.0.3, peer-1.peers. peer-1.peers.a.test.",
        "container, 127.0.0.4, container."
    })
    void triesTheNameAndThenEachDomain(String name, String address, String queries) {
        assertThat(resolve(name, SOON)).containsExactly(new InetSocketAddress(address, 7400));
        assertThat(asked).containsExactly(queries.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"peer-9, 3", "peer-1., 1"})
    void anUnknownNameIsReportedAsItWasGiven(String name, int queries) {
        assertThatThrownBy(() -> resolve(name, SOON))
                .cause()
                .isInstanceOf(UnknownHostException.class)
                .hasMessage(name);
        assertThat(asked).hasSize(queries);
    }

    @Test
    void aTimeoutEndsTheSearch() {
        assertThatThrownBy(() -> resolve("silent", Duration.ofMillis(100)))
                .hasCauseInstanceOf(UnknownHostException.class);
        assertThat(asked).doesNotContain("silent.a.test.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            search a b/options edns0 ndots:0         | ''      | a b
            search a/domain b # c/options ndots:0    | ''      | b
            search a                                 | ndots:0 | a
            search a/options ndots:0                 | ndots:2 | ''
            search a/options ndots:0/options ndots:5 | ''      | ''
            search a//;options ndots:0               | ''      | ''
            search ./options ndots:0                 | ''      | ''
            """)
    void readsTheSettingsAsTheSystemDoes(String lines, String variable, String domains) {
        assertThat(String.join(" ", SearchList.skippedByNetty(List.of(lines.split("/")), variable)))
                .isEqualTo(domains);
    }

    private List<InetSocketAddress> resolve(String name, Duration queryTimeout) {
        DnsNameResolverBuilder dns = new DnsNameResolverBuilder()
                .datagramChannelType(NioDatagramChannel.class)
                .localAddress(new InetSocketAddress("127.0.0.1", 0))
                .nameServerProvider(
                        new SingletonDnsServerAddressStreamProvider((InetSocketAddress) server.localAddress()))
                .hostsFileEntriesResolver((any, types) -> null)
                .resolvedAddressTypes(ResolvedAddressTypes.IPV4_ONLY)
                .queryTimeoutMillis(queryTimeout.toMillis())
                .searchDomains(List.of("a.test", "b.test"))
                .ndots(0);
        try (HostResolver names = new HostResolver(
                HostsFile.at(directory.resolve("hosts").toFile()),
                new DnsAddressResolverGroup(dns),
                () -> SearchList.skippedByNetty(DOCKER, ""))) {
            return names.addressesOf(InetSocketAddress.createUnresolved(name, 7400), loop)
                    .block(SOON);
        }
    }

    private final class Zone extends SimpleChannelInboundHandler<DatagramDnsQuery> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramDnsQuery query) {
            DnsRecord question = query.recordAt(DnsSection.QUESTION);
            asked.add(question.name());
            if (question.name().equals("silent.")) {
                return;
            }
            DatagramDnsResponse response = new DatagramDnsResponse(
                    /* sender= */ query.recipient(), /* recipient= */ query.sender(), query.id());
            response.addRecord(DnsSection.QUESTION, question);
            String address = RECORDS.get(question.name());
            if (address == null) {
                response.setCode(DnsResponseCode.NXDOMAIN);
            } else {
                response.addRecord(
                        DnsSection.ANSWER,
                        new DefaultDnsRawRecord(
                                question.name(),
                                DnsRecordType.A,
                                60,
                                Unpooled.wrappedBuffer(NetUtil.createByteArrayFromIpAddressString(address))));
            }
            ChannelFuture _ = context.writeAndFlush(response);
        }
    }
}
