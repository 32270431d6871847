package io.fluxkeeper.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.fault.FaultyProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Peers list the same machine at different addresses, as behind NAT. */
@Tag("slow")
class AddressSpellingTest {
    @TempDir
    private Path directory;

    /** Nothing listens at the address that the others have. They need none, because the peer with the largest id dials. */
    @Test
    void aPeerWithADamagedJournalIsRepaired() throws IOException {
        try (LocalMachines machines = new LocalMachines(directory, "zab")) {
            start(machines, machines.address(6));
            machines.create(3, "/damaged");
            machines.create(3, "/later");
            machines.create(3, "/last");
            machines.stop(3);
            flipABitOf("/damaged", machines.data(3));

            machines.start(3, 1, 2, 3);

            machines.awaitServing(3);
            assertThat(machines.names(3)).containsExactly("damaged", "last", "later");
        }
    }

    /** Its directory looks just like that of a replaced machine, so only the others' calls can tell the two apart. */
    @ParameterizedTest
    @CsvSource({"zab, true", "multi-paxos, false"})
    void aRolledBackPeerRejoinsOnceTheOthersHaveReachedIt(String consensus, boolean withMemberList) throws IOException {
        try (LocalMachines machines = new LocalMachines(directory, consensus);
                FaultyProxy nat = natOf(machines, 3)) {
            String outside = nat.address() + ":" + machines.address(6).split(":")[2];
            start(machines, outside);
            machines.stop(3);
            machines.copy(3, 4);
            machines.start(3, 1, 2, 3);
            machines.awaitServing(3);
            machines.create(3, "/missed");
            if (withMemberList) {
                machines.ask(1, client -> client.admin().members().change(Map.of(3, outside)));
            }
            machines.empty(3);
            machines.copy(4, 3);

            machines.start(3, 1, 2, 3);

            machines.awaitServing(3);
            assertThat(machines.names(3)).containsExactly("missed");
        }
    }

    /** Only the founding links have shown peers 1 and 2 their outside addresses, and they have restarted since. */
    @Test
    void aServingMajorityContinuesWhileARecoveredPeerCannotReachItThroughNat() {
        try (LocalMachines machines = new LocalMachines(directory, "zab");
                FaultyProxy first = natOf(machines, 1);
                FaultyProxy second = natOf(machines, 2)) {
            String outside = "1=" + first.address() + ":1,2=" + second.address() + ":2,3=" + machines.address(3);
            machines.start(3, ConfigKey.ENSEMBLE, outside, 1, 2, 3);
            machines.start(1, 1, 2, 3);
            machines.start(2, 1, 2, 3);
            await().ignoreExceptions()
                    .until(() -> hasStoredAnAddress(machines.data(1), first.address() + ":1")
                            && hasStoredAnAddress(machines.data(2), second.address() + ":2"));
            machines.awaitServing(1, 2, 3);
            first.cut();
            second.cut();
            machines.stop(1, 2, 3);
            machines.start(3, ConfigKey.ACCEPT_LOSS, "true", 0, 0, 3);
            machines.create(3, "/mistake");
            machines.stop(3);
            machines.start(1, 1, 2, 3);
            machines.start(2, 1, 2, 3);
            machines.create(1, "/majority");
            machines.awaitServing(2);

            machines.start(3, ConfigKey.ENSEMBLE, outside, 1, 2, 3);

            await("two of their probes")
                    .during(Duration.ofSeconds(5))
                    .until(() -> machines.peer(1).status().serving());
            first.heal();
            second.heal();
            machines.awaitRefusal(3, "keeps its data and has stopped serving");
            assertThat(machines.names(2)).containsExactly("majority");
        }
    }

    private static boolean hasStoredAnAddress(Path data, String address) throws IOException {
        return Files.readString(data.resolve("peer.ensemble"))
                .contains("reached " + HexFormat.of().toHexDigits(address.hashCode()));
    }

    private static FaultyProxy natOf(LocalMachines machines, int machine) {
        return new FaultyProxy(Integer.parseInt(machines.address(machine).split(":")[1]));
    }

    private static void start(LocalMachines machines, String outside) {
        String flag = machines.flag(1, 2) + ",3=" + outside;
        machines.start(1, ConfigKey.ENSEMBLE, flag, 1, 2, 3);
        machines.start(2, ConfigKey.ENSEMBLE, flag, 1, 2, 3);
        machines.start(3, 1, 2, 3);
        machines.awaitServing(1, 2, 3);
    }

    private static void flipABitOf(String text, Path data) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            for (Path journal : files.filter(
                            file -> file.getFileName().toString().startsWith("journal-"))
                    .toList()) {
                byte[] bytes = Files.readAllBytes(journal);
                int offset = new String(bytes, ISO_8859_1).indexOf(text);
                if (offset >= 0) {
                    bytes[offset] ^= 1;
                    Files.write(journal, bytes);
                    return;
                }
            }
        }
        throw new AssertionError("no journal contains " + text);
    }
}
