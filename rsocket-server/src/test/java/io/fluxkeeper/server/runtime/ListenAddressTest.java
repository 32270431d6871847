package io.fluxkeeper.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ListenAddressTest {
    /** The hosts file of a Debian machine named node1. */
    private static final Map<String, String> HOSTS = Map.of(
            "node1",
            "127.0.1.1",
            "node2",
            "10.0.0.2",
            "mine",
            "127.0.0.1",
            "also-mine",
            "127.0.0.2",
            "localhost",
            "127.0.0.1");

    @ParameterizedTest
    @ValueSource(strings = {"1=node1:7501:7401,2=node2:7501:7401", "1=node1:7501:7401,2=unknown-yet:7501:7401", ""})
    void hostnameResolvingToLoopbackBindsToAllInterfaces(String ensemble) {
        assertThat(listenAddress("node1", ensemble).isAnyLocalAddress()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.1.1", "localhost"})
    void explicitLoopbackAddressBindsToLoopback(String host) {
        assertThat(listenAddress(host, "1=node1:7501:7401,2=node2:7501:7401").isLoopbackAddress())
                .isTrue();
    }

    @Test
    void singleMachineEnsembleKeepsItsConfiguredAddress() {
        HostPort mine = new HostPort("mine", 7401);
        ServerConfig config = config("1=mine:7501:7401,2=also-mine:7502:7402");
        assertThat(new ListenAddress(config, ListenAddressTest::find).of(mine, "clients"))
                .isEqualTo(mine.socketAddress());
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, false", "localhost, false", "node1, true", "node2, true", "0.0.0.0, true"})
    void onlyLoopbackAddressesAreUnreachableFromOtherMachines(String host, boolean reachable) {
        ListenAddress address =
                new ListenAddress(config("1=node1:7501:7401,2=node2:7501:7401"), ListenAddressTest::find);
        assertThat(address.isReachableFromOtherMachines(new HostPort(host, 7501)))
                .isEqualTo(reachable);
    }

    private static InetAddress listenAddress(String host, String ensemble) {
        return new ListenAddress(config(ensemble), ListenAddressTest::find)
                .of(new HostPort(host, 7401), "clients")
                .getAddress();
    }

    private static ServerConfig config(String ensemble) {
        ConfigText text = new ConfigText();
        if (!ensemble.isEmpty()) {
            text.set(ConfigKey.ENSEMBLE, ensemble).set(ConfigKey.ID, "1");
        }
        return ServerConfig.of(text);
    }

    private static InetAddress find(String host) throws UnknownHostException {
        String address = HOSTS.getOrDefault(host, host);
        if (!address.matches("[0-9.]+")) {
            throw new UnknownHostException(host);
        }
        return InetAddress.getByName(address);
    }
}
