package io.fluxkeeper.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AddressesTest {
    private static final List<Address> GIVEN = List.of(new Address("a", 1), new Address("b", 1));
    private static final Address LEARNED = new Address("c", 1);

    private final Addresses addresses = new Addresses(GIVEN, new Random(1));

    private List<Address> next(int count) {
        return IntStream.range(0, count).mapToObj(i -> addresses.next()).toList();
    }

    @Test
    void discoveredAddressesAreTriedAfterConfiguredOnes() {
        addresses.setDiscovered(List.of(LEARNED, GIVEN.get(0)));
        assertThat(addresses.size()).isEqualTo(3);
        assertThat(next(2)).containsExactlyInAnyOrderElementsOf(GIVEN);
        assertThat(next(1)).containsExactly(LEARNED);
        assertThat(next(2)).containsExactlyInAnyOrderElementsOf(GIVEN);
    }

    @Test
    void restartsWithConfiguredAddressesAfterASuccessfulConnect() {
        addresses.setDiscovered(List.of(LEARNED));
        next(2);
        addresses.reached();
        assertThat(next(2)).containsExactlyInAnyOrderElementsOf(GIVEN);
    }

    @Test
    void bothFamiliesOfOnePeerAreOneAddressThatStartsWithThePreferredFamily() {
        Address name = GIVEN.get(0);
        List<InetAddress> ips = List.of(NetUtil.LOCALHOST4, NetUtil.LOCALHOST6);
        Addresses one = new Addresses(List.of(name), new Random(1));
        one.resolved(name, name.peersAt(ips));

        assertThat(one.size()).isOne();
        for (int connection = 0; connection < 2; connection++) {
            assertThat(one.next().ips()).isEqualTo(ips);
            one.reached();
        }
    }

    @Test
    void addressNoLongerDiscoveredIsDropped() {
        addresses.setDiscovered(List.of(LEARNED));
        addresses.setDiscovered(List.of());
        assertThat(next(4)).doesNotContain(LEARNED);
    }

    @Test
    void aClientThatLeavesADiscoveredPeerTriesAnotherFirst() {
        addresses.addDiscovered(List.of(LEARNED, new Address("d", 1)));
        Address first = next(3).get(2);
        addresses.reached();

        assertThat(next(3)).doesNotContain(first);
    }

    @Test
    void clientsSpreadOverDiscoveredPeers() {
        List<Address> members = List.of(LEARNED, new Address("d", 1), new Address("e", 1));
        Random random = new Random(1);
        Set<Address> chosen = new HashSet<>();
        for (int client = 0; client < 20; client++) {
            Addresses own = new Addresses(GIVEN.subList(0, 1), random);
            own.addDiscovered(members);
            own.next();
            chosen.add(own.next());
        }

        assertThat(chosen).hasSameElementsAs(members);
    }
}
