package io.fluxkeeper.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests addresses, the order in which they are tried, and the backoff between attempts. */
class AddressTest {
    @ParameterizedTest
    @CsvSource({"peer.example:7401,peer.example,7401", "127.0.0.1:1,127.0.0.1,1", "[::1]:65535,::1,65535"})
    void readsAndPrintsAnAddress(String text, String host, int port) {
        assertThat(Address.parse(text)).isEqualTo(new Address(host, port)).hasToString(text);
    }

    @ParameterizedTest
    @CsvSource({
        "peer,'an address must be HOST:PORT, not \"peer\"'",
        ":1,an address must be HOST:PORT; the host is missing",
        "peer:0,'a port must be 1..65535, not 0'",
        "peer:x,'the port is missing or not a number in \"peer:x\"'",
        "::1:7401,'an IPv6 address must be written as [ADDRESS]:PORT, not \"::1:7401\"'"
    })
    void invalidAddressIsRejectedWithAReason(String text, String wrong) {
        assertThatThrownBy(() -> Address.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(wrong);
    }

    @Test
    void cyclesThroughAllAddressesInShuffledOrder() {
        List<Address> given = List.of(new Address("a", 1), new Address("b", 1), new Address("c", 1));
        Addresses addresses = new Addresses(given, new Random(7));
        List<Address> round = List.of(addresses.next(), addresses.next(), addresses.next());
        assertThat(round).containsExactlyInAnyOrderElementsOf(given);
        assertThat(List.of(addresses.next(), addresses.next(), addresses.next()))
                .isEqualTo(round);
    }

    @Test
    void backoffGrowsToItsMaximumAndResetsAfterSuccess() {
        Backoff backoff = new Backoff(Duration.ofMillis(20), Duration.ofMillis(100), new Random(7));
        for (int whole : new int[] {20, 40, 80, 100, 100}) {
            assertThat(backoff.next()).isBetween(Duration.ofMillis(whole / 2), Duration.ofMillis(whole));
        }
        backoff.reset();
        assertThat(backoff.next()).isBetween(Duration.ofMillis(10), Duration.ofMillis(20));
    }
}
