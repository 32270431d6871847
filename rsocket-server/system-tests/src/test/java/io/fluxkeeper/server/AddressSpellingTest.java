package io.fluxkeeper.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.fault.FaultyProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Peer 3 lists itself at another address than the others do, as behind NAT, and loses its vote. */
@Tag("slow")
@Timeout(240)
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
                FaultyProxy nat =
                        new FaultyProxy(Integer.parseInt(machines.address(3).split(":")[1]))) {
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
