package io.fluxkeeper.server.process;

import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for the addresses that a peer listens at. At boot, a name may not resolve yet, or an address may not be assigned yet. */
public final class NetworkWait {
    public static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(NetworkWait.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private NetworkWait() {}

    /** Returns null once every address is usable, or the remaining problem after the timeout. */
    public static @Nullable String await(ServerConfig config, Duration timeout) throws InterruptedException {
        long start = System.nanoTime();
        String problem = problem(config);
        if (problem != null) {
            LOG.warn("Waiting up to {} s for the network: {}", timeout.toSeconds(), problem);
        }
        while (problem != null && System.nanoTime() - start < timeout.toNanos()) {
            Thread.sleep(POLL_INTERVAL.toMillis());
            problem = problem(config);
        }
        return problem;
    }

    /** Returns null if every address is usable now, and otherwise the problem. */
    public static @Nullable String problem(ServerConfig config) {
        TlsSettings tls = config.tls();
        List<String> hosts = Stream.of(
                        config.clients(),
                        config.peers().port() == 0 ? null : config.peers(),
                        config.admin(),
                        config.zooKeeper(),
                        tls == null ? null : tls.zooKeeper().securePort())
                .filter(Objects::nonNull)
                .map(HostPort::host)
                .distinct()
                .toList();
        for (String host : hosts) {
            try (Socket probe = new Socket()) {
                probe.bind(new InetSocketAddress(InetAddress.getByName(host), 0));
            } catch (UnknownHostException unresolved) {
                return "the host name " + host + " cannot be resolved";
            } catch (IOException unassigned) {
                return "cannot listen at " + host + ": " + unassigned.getMessage();
            }
        }
        return null;
    }
}
