package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fault tests would pass vacuously if the proxy injected no faults. */
class FaultyProxyTest {
    private static final int QUIET_MILLIS = 100;

    private ServerSocket target;
    private FaultyProxy proxy;
    private Socket client;
    private Socket server;

    @BeforeEach
    void connect() throws IOException {
        target = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        target.setSoTimeout((int) SOON.toMillis());
        proxy = new FaultyProxy(target.getLocalPort());
        client = dial();
        server = target.accept();
        assertForwards(client, server);
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        client.close();
        server.close();
        target.close();
    }

    @Test
    void aCutRefusesConnectionsUntilHealed() throws IOException {
        proxy.cut();

        assertThat(read(client, (int) SOON.toMillis())).isEqualTo(-1);
        assertNewConnectionIsClosed();
        proxy.heal();
        assertNewConnectionWorks();
    }

    @Test
    void droppedConnectionsCanBeReplacedAtOnce() throws IOException {
        proxy.dropConnections();

        assertThat(read(client, (int) SOON.toMillis())).isEqualTo(-1);
        assertNewConnectionWorks();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHoldBlocksOneDirectionAndLosesNothing(boolean toTarget) throws IOException {
        Socket sender = toTarget ? client : server;
        Socket receiver = toTarget ? server : client;

        proxy.hold(toTarget);
        sender.getOutputStream().write(1);

        assertForwards(receiver, sender);
        assertThatThrownBy(() -> read(receiver, QUIET_MILLIS)).isInstanceOf(SocketTimeoutException.class);
        proxy.heal();
        assertThat(read(receiver, (int) SOON.toMillis())).isOne();
    }

    @Test
    void aDelayPostponesDelivery() throws IOException {
        proxy.delay(QUIET_MILLIS);
        long start = System.nanoTime();

        assertForwards(client, server);

        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(QUIET_MILLIS * 1_000_000L);
    }

    private void assertNewConnectionIsClosed() throws IOException {
        try (Socket refused = dial()) {
            assertThat(read(refused, (int) SOON.toMillis())).isEqualTo(-1);
        }
    }

    private void assertNewConnectionWorks() throws IOException {
        try (Socket dialled = dial();
                Socket accepted = target.accept()) {
            assertForwards(dialled, accepted);
        }
    }

    private Socket dial() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), proxy.port());
    }

    private static void assertForwards(Socket from, Socket to) throws IOException {
        from.getOutputStream().write(42);
        assertThat(read(to, (int) SOON.toMillis())).isEqualTo(42);
    }

    private static int read(Socket socket, int timeoutMillis) throws IOException {
        socket.setSoTimeout(timeoutMillis);
        return socket.getInputStream().read();
    }
}
