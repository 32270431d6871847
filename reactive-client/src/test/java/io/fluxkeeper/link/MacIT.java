package io.fluxkeeper.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.core.process.Launcher;
import java.net.ServerSocket;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * On macOS, Netty's name resolver logs an error when its class is loaded, unless a native library is present. To check
 * that the class is never loaded, a child process pretends to run on macOS and lists its loaded classes.
 */
@Tag("long")
class MacIT {
    private static final String NETTYS_LOOKUP = "io.netty.resolver.dns.DnsServerAddressStreamProviders";

    @Test
    void nettyNameResolverIsNeverLoaded() {
        String printed =
                Launcher.java("-Xlog:class+load:stdout").main(MacIT.class).run().output();

        assertThat(printed.contains("refused as expected")).as("it dialled").isTrue();
        assertThat(printed.contains(SystemResolver.class.getName())).isTrue();
        assertThat(printed.contains(NETTYS_LOOKUP)).as("it is loaded").isFalse();
    }

    /** Connects by host name to a port where nothing listens. */
    public static void main(String[] args) throws Exception {
        int port;
        try (ServerSocket socket = new ServerSocket(0);
                SocketChannel channel = SocketChannel.open();
                Selector selector = Selector.open()) { // initialize the JDK first: only Netty must see the fake OS
            port = socket.getLocalPort();
        }
        System.setProperty("os.name", "Mac OS X");
        try {
            FluxkeeperClient.builder()
                    .addresses("localhost:" + port)
                    .requestTimeout(Duration.ofSeconds(2))
                    .connect()
                    .block();
        } catch (NotReachableException refused) {
            System.out.println("refused as expected");
        }
        System.exit(0);
    }
}
