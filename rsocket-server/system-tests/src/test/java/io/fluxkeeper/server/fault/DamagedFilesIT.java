package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.ServerReply;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Corrupts a stopped peer's journal or state file. The peer must restart, recover from the others automatically, vote
 * again, and never serve data that differs from theirs. Runs each kind of damage once; use {@code -Dfault.damages=10}
 * for a long run.
 */
@Tag("long")
class DamagedFilesIT {
    private static final int EACH = Integer.getInteger("fault.damages", 1);
    private static final int BLOCK = 4_096;

    private final long seed = FaultSeed.VALUE;
    private final Random random = new Random(seed);

    private enum Damage {
        BIT,
        ZEROED_BLOCK,
        CUT
    }

    @Test
    void aDamagedFileIsHealedFromTheOthersAndNeverServed(@TempDir Path directory) throws IOException {
        try (ProcessEnsemble ensemble = new ProcessEnsemble(directory)) {
            ensemble.awaitServing();
            damageFiles(ensemble, EACH);
        }
    }

    /** @param each how often each kind of damage occurs */
    void damageFiles(ProcessEnsemble ensemble, int each) throws IOException {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(ensemble.addresses())
                .withoutSession()
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        client.raw().create("/value", bytes("0")).block(SOON);
        for (int round = 1; round <= each * Damage.values().length; round++) {
            for (int i = 0; i < 20; i++) {
                client.raw().set("/value", bytes(round + "/" + i)).block(SOON);
            }
            ServerProcess victim = ensemble.peer(1 + random.nextInt(3));
            victim.kill();
            client.raw().sync().block(SOON); // the client has failed over, so no write goes to the dead peer
            client.raw()
                    .set("/value", bytes("while peer " + victim.id + " is down"))
                    .block(SOON);
            String what = damage(victim.data(), Damage.values()[round % Damage.values().length]);
            victim.start();
            ensemble.awaitServing(victim);
            awaitVote(ensemble, victim, what);
            assertThat(valueAt(ensemble, victim)).as(what).isEqualTo("while peer " + victim.id + " is down");
        }
        client.close().block(SOON);
    }

    /**
     * Corrupts the used part of a journal or state file.
     *
     * @return a description of the damage
     */
    private String damage(Path data, Damage damage) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(data)) {
            files = all.filter(file -> file.getFileName().toString().matches("(journal|state)-.*"))
                    .sorted()
                    .toList();
        }
        Path file = files.get(random.nextInt(files.size()));
        byte[] bytes = Files.readAllBytes(file);
        int used = bytes.length;
        while (used > 1 && bytes[used - 1] == 0) {
            used--;
        }
        int position = random.nextInt(used);
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
            if (damage == Damage.CUT) {
                opened.setLength(position);
            } else if (damage == Damage.BIT) {
                opened.seek(position);
                opened.write(bytes[position] ^ (1 << random.nextInt(8)));
            } else {
                int block = position / BLOCK * BLOCK;
                opened.seek(block);
                opened.write(new byte[Math.min(BLOCK, bytes.length - block)]);
            }
        }
        return file.getFileName() + ", " + damage + " at " + position + ", seed " + seed;
    }

    private static void awaitVote(ProcessEnsemble ensemble, ServerProcess peer, String what) {
        Awaitility.await("peer " + peer.id + " votes again: " + what)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> ensemble.status(peer)
                        .map(ServerReply.Status::role)
                        .filter(role -> !role.equals("LEARNING") && !role.equals("LOOKING"))
                        .isPresent());
    }

    private static String valueAt(ProcessEnsemble ensemble, ServerProcess peer) {
        FluxkeeperClient client = ensemble.connectTo(peer);
        try {
            client.raw().sync().block(SOON);
            return new String(client.raw().get("/value").block(SOON).data(), StandardCharsets.US_ASCII);
        } finally {
            client.close().block(SOON);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
