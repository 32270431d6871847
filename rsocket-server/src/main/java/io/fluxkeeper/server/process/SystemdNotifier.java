package io.fluxkeeper.server.process;

import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.server.PeerStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a peer's startup progress and readiness to systemd. As a result, {@code systemctl restart} returns only when
 * it is safe to restart the next peer. This class runs {@code systemd-notify}, because the JDK has no Unix datagram
 * sockets, and Netty does not provide them on every machine.
 */
public final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
    private static final int ATTEMPTS_MAX = 3;

    private SystemdNotifier() {}

    /** Whether a service manager has started this process and expects notifications. */
    public static boolean isExpected() {
        return System.getenv("NOTIFY_SOCKET") != null;
    }

    /** Starts reporting on a background thread. Does nothing unless a service manager expects notifications. */
    public static void start(Supplier<PeerStatus> peer) {
        if (isExpected()) {
            Thread thread = new Thread(() -> reportUntilReady(peer), "fluxkeeper-systemd");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private static void reportUntilReady(Supplier<PeerStatus> peer) {
        try {
            String reported = "";
            for (PeerStatus status = peer.get(); !isReady(status); status = peer.get()) {
                String description = status.describe(null);
                if (!description.equals(reported)) {
                    send("--status=" + description);
                    reported = description;
                }
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
            send("--ready", "--status=");
        } catch (IOException missing) {
            LOG.warn("Cannot report readiness to systemd; put systemd-notify on the PATH: {}", missing.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Whether the peer is serving and is not a learner. A learner is not ready, because it does not count towards a
     * quorum yet.
     */
    private static boolean isReady(PeerStatus status) {
        return status.serving() && status.membership() != Membership.LEARNER;
    }

    private static void send(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("systemd-notify"));
        command.addAll(List.of(arguments));
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Process process = new ProcessBuilder(command).inheritIO().start();
            if (process.waitFor(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0) {
                return;
            }
            process.destroyForcibly();
        }
        LOG.warn("systemd-notify failed, so systemd may keep showing this peer as activating");
    }
}
