package io.fluxkeeper.server.takeover;

import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds out whether the local ZooKeeper server runs. It keeps one idle connection, so that ZooKeeper logs little. */
final class ZooKeeperProbe implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int ANSWER_BYTES_MAX = 4 << 10;
    private static final Pattern ZXID = Pattern.compile("Zxid: 0x(\\p{XDigit}{1,16})");

    private final ZooKeeperSetup setup;
    private @Nullable Socket idle;

    ZooKeeperProbe(ZooKeeperSetup setup) {
        this.setup = setup;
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

    /** Asks {@code srvr} for the last committed transaction. Returns 0 if the server names none, or has only a secure port. */
    long committedZxid() {
        HostPort address = setup.plainAddress();
        if (address == null) {
            return 0;
        }
        try (Socket socket = connect(address)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            Matcher line = ZXID.matcher(
                    new String(socket.getInputStream().readNBytes(ANSWER_BYTES_MAX), StandardCharsets.US_ASCII));
            long zxid = line.find() ? Long.parseUnsignedLong(line.group(1), 16) : 0;
            return (int) zxid == 0 ? 0 : zxid; // the start of an epoch is in no log
        } catch (IOException silent) {
            return 0;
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
