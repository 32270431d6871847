package io.fluxkeeper.server.takeover;

import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import io.fluxkeeper.server.takeover.ServerState.Mode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Asks the local ZooKeeper server for its state. One idle connection shows at once when it stops, so that questions can be rare. */
final class ZooKeeperProbe implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int ANSWER_BYTES_MAX = 1 << 20;
    private static final Duration MODE_INTERVAL = Duration.ofSeconds(1);

    /** Counting makes the server walk all watched paths. */
    private static final Duration WATCHES_INTERVAL = Duration.ofSeconds(5);

    private static final Pattern ZXID = Pattern.compile("(?m)^Zxid: 0x(\\p{XDigit}{1,16})");
    private static final Pattern MODE = Pattern.compile("(?m)^Mode: (leader|follower|observer|standalone)");
    private static final Pattern VERSION = Pattern.compile("(?m)^Zookeeper version: (\\d{1,4}\\.\\d{1,4}\\.\\d{1,4})");
    private static final Pattern CONNECTIONS = Pattern.compile("(?m)^Connections: (\\d{1,10})");
    private static final Pattern WATCHES = Pattern.compile("(?m)^zk_watch_count\\s+(\\d{1,10})");

    private final ZooKeeperSetup setup;
    private final @Nullable TlsSettings tls;
    private @Nullable Socket idle;
    private ServerState state = ServerState.STOPPED;
    private boolean answered;
    private long committed;
    private long nextModeNanos = System.nanoTime();
    private long nextWatchesNanos = System.nanoTime();

    ZooKeeperProbe(ZooKeeperSetup setup, @Nullable TlsSettings tls) {
        this.setup = setup;
        this.tls = tls;
    }

    /** The state at the last {@link #refresh}. */
    ServerState state() {
        return state;
    }

    /** The last transaction that the server has named as committed; 0 if there is none. */
    long committedZxid() {
        return committed;
    }

    /** Updates the state, and returns whether the server runs. */
    boolean refresh() throws IOException {
        if (!isRunning()) {
            state = state.withoutFigures(Mode.STOPPED);
            return false;
        }
        if (state.mode() == Mode.STOPPED || System.nanoTime() - nextModeNanos >= 0) {
            state = askState();
            nextModeNanos = System.nanoTime() + MODE_INTERVAL.toNanos();
        }
        return true;
    }

    private ServerState askState() {
        String answer;
        try {
            answer = ask("srvr"); // ZooKeeper allows this word whatever its whitelist says
        } catch (SocketTimeoutException | ConnectException gone) {
            return state.withoutFigures(Mode.SILENT);
        } catch (IOException | IllegalArgumentException refused) {
            answer = "";
        }
        if (answer.isEmpty()) {
            // A server that has answered before does admit this peer, and closes connections when it loses its quorum.
            return state.withoutFigures(answered ? Mode.SILENT : Mode.UNKNOWN);
        }
        answered = true;
        Optional<String> mode = find(MODE, answer);
        if (mode.isEmpty()) {
            return state.withoutFigures(Mode.NOT_SERVING);
        }
        long zxid =
                find(ZXID, answer).map(hex -> Long.parseUnsignedLong(hex, 16)).orElse(0L);
        committed = (int) zxid == 0 ? 0 : zxid; // the start of an epoch is in no log
        return new ServerState(
                Mode.valueOf(mode.get().toUpperCase(Locale.ROOT)),
                true,
                find(VERSION, answer).orElse(ServerState.NO_VERSION),
                count(CONNECTIONS, answer),
                countWatches());
    }

    private long countWatches() {
        if (state.mode().serves() && System.nanoTime() - nextWatchesNanos < 0) {
            return state.watches();
        }
        nextWatchesNanos = System.nanoTime() + WATCHES_INTERVAL.toNanos();
        try {
            // wchs leaves out the watches on children. A stopping server gives no count, which must not call the
            // take-over off.
            return find(WATCHES, ask("mntr")).map(Long::valueOf).orElse(state.watches());
        } catch (IOException | IllegalArgumentException silent) {
            return state.watches();
        }
    }

    private static long count(Pattern line, String answer) {
        return find(line, answer).map(Long::valueOf).orElse(ServerState.UNCOUNTED);
    }

    private static Optional<String> find(Pattern line, String answer) {
        return line.matcher(answer).results().findFirst().map(match -> match.group(1));
    }

    /** @throws IllegalArgumentException if the peer's TLS files cannot be used */
    private String ask(String word) throws IOException {
        try (Socket plain = connect(setup.clientAddresses().get(0))) {
            plain.setSoTimeout(TIMEOUT_MILLIS);
            try (Socket socket = setup.plainAddress() != null || tls == null
                    ? plain
                    : ProbeTls.around(plain, tls.files().load())) {
                socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
                return new String(socket.getInputStream().readNBytes(ANSWER_BYTES_MAX), StandardCharsets.US_ASCII);
            }
        }
    }

    /** Only a refused connection counts as stopped. A frozen server, or one without a quorum, still runs. */
    boolean isRunning() throws IOException {
        if (idle != null && isOpen(idle)) {
            return true;
        }
        close();
        try {
            idle = connect(setup.clientAddresses().get(0));
            return true;
        } catch (ConnectException refused) {
            return false;
        } catch (SocketException | SocketTimeoutException unknown) {
            return true;
        }
    }

    private static boolean isOpen(Socket socket) {
        try {
            socket.setSoTimeout(1);
            return socket.getInputStream().read() >= 0;
        } catch (IOException failure) {
            return failure instanceof SocketTimeoutException;
        }
    }

    private static Socket connect(HostPort address) throws IOException {
        InetAddress host = InetAddress.getByName(address.host());
        Socket socket = new Socket();
        try {
            socket.connect(
                    new InetSocketAddress(
                            host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host, address.port()),
                    TIMEOUT_MILLIS);
            if (socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress())) {
                socket.setSoLinger(true, 0);
                throw new ConnectException("the socket has connected to itself");
            }
            return socket;
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }

    @Override
    public void close() throws IOException {
        if (idle != null) {
            idle.close();
            idle = null;
        }
    }
}
