package io.fluxkeeper.link;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Hooks;
import reactor.netty.resources.LoopResources;

/** Tests host name resolution with a temporary hosts file. No DNS server is queried. */
class HostResolverTest {

    @TempDir
    private Path directory;

    private final LoopResources loops = LoopResources.create("test-names", 1, true);
    private final EventLoop loop = loops.onClient(true).next();
    private Path file;
    private HostResolver names;

    @BeforeEach
    void open() throws Exception {
        file = directory.resolve("hosts");
        names = HostResolver.with(HostsFile.at(file.toFile()), new NoDns());
    }

    @AfterEach
    void close() {
        names.close();
        loops.disposeLater(Duration.ZERO, SOON).block(SOON);
    }

    private List<String> addressesOf(String name) {
        return names.addressesOf(InetSocketAddress.createUnresolved(name, 7400), loop).block(SOON).stream()
                .map(address -> address.getAddress().getHostAddress() + ":" + address.getPort())
                .toList();
    }

    @Test
    void hostsFileChangesArePickedUp() throws Exception {
        Files.writeString(file, "127.0.0.2 peer-1 # the old machine\n");
        assertThat(addressesOf("peer-1")).containsExactly("127.0.0.2:7400");
        Files.writeString(file, "127.0.0.3\tPEER-1\n");
        assertThat(addressesOf("peer-1")).containsExactly("127.0.0.3:7400");
    }

    @Test
    void resolvesAllAddressesWithFamiliesInterleaved() throws Exception {
        Files.writeString(file, "127.0.0.2 peer-1\n127.0.0.3 peer-1\n::1 peer-1\n");
        assertThat(addressesOf("peer-1")).containsExactly("127.0.0.2:7400", "0:0:0:0:0:0:0:1:7400", "127.0.0.3:7400");
    }

    @Test
    void resolvedAddressesAreCappedAtTheMaximum() throws Exception {
        Files.write(
                file,
                IntStream.rangeClosed(1, 20)
                        .mapToObj(i -> "127.0.0." + i + " peer-1")
                        .toList());
        assertThat(addressesOf("peer-1")).hasSize(HostResolver.ADDRESSES_MAX).startsWith("127.0.0.1:7400");
    }

    @Test
    void ipLiteralNeedsNoLookup() {
        for (String address : List.of("127.0.0.9", "0:0:0:0:0:0:0:1")) {
            assertThat(addressesOf(address)).containsExactly(address + ":7400");
        }
    }

    @Test
    void unknownHostErrorNamesTheHost() {
        assertThatThrownBy(() -> addressesOf("peer-9"))
                .hasRootCauseMessage("no DNS here")
                .cause()
                .isInstanceOf(UnknownHostException.class)
                .hasMessage("peer-9");
    }

    @Test
    void interleavesAddressFamilies() {
        assertThat(HostResolver.interleaveFamilies(Stream.of("::1", "127.0.0.1", "127.0.0.2")
                        .map(each -> new InetSocketAddress(each, 1))
                        .toList()))
                .extracting(each -> each.getAddress().getHostAddress())
                .containsExactly("0:0:0:0:0:0:0:1", "127.0.0.1", "127.0.0.2");
    }

    /** Netty logs a stack trace if it cannot complete a lookup's promise, and Reactor if an error arrives too late. */
    @Test
    void abandonedLookupFailsSilently() throws Exception {
        CompletableFuture<Promise<?>> query = new CompletableFuture<>();
        Queue<Throwable> dropped = new ConcurrentLinkedQueue<>();
        Hooks.onErrorDropped(dropped::add);
        try (HostResolver slow = HostResolver.with(HostsFile.at(file.toFile()), new NoDns(query::complete))) {
            Disposable lookup = slow.queryDns(InetSocketAddress.createUnresolved("peer-9", 7400), loop)
                    .subscribe();
            Promise<?> answer = query.get(SOON.toSeconds(), TimeUnit.SECONDS);
            lookup.dispose();

            assertThat(loop.submit(() -> answer.tryFailure(new UnknownHostException()))
                            .get())
                    .isTrue();
            assertThat(dropped).isEmpty();
        } finally {
            Hooks.resetOnErrorDropped();
        }
    }
}
