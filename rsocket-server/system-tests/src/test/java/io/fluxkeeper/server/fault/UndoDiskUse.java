package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;

/**
 * Measures the figures of {@code rsocket-server/docs/sizing.md}: the disk space that a single peer with default settings takes while all
 * its values keep changing. The test moves the clock of the peer's transactions through 30 hours, which end when the most restore points
 * are promised.
 */
class UndoDiskUse {
    private static final int QUARTERS_PER_HOUR = 4;
    private static final int QUARTERS = 30 * QUARTERS_PER_HOUR;
    private static final int BUSY_QUARTERS = 2 * QUARTERS_PER_HOUR;
    private static final int TRANSACTION_BYTES = 50_000;
    private static final long MIB = 1 << 20;

    @TempDir
    Path directory;

    private final SplittableRandom random = new SplittableRandom(1);
    private final HttpClient http = HttpClient.newHttpClient();

    @ParameterizedTest(name = "{0} znodes of {1} bytes on {2} MiB")
    @CsvSource({"950, 104858, 1024", "950, 104858, 8192", "200000, 100, 8192", "200000, 100, 1024"})
    void noWriteIsRejected(int znodes, int valueBytes, int diskMib) throws Exception {
        assumeTrue(SmallDisk.canBeHad(Files.createDirectory(directory.resolve("try"))), "no namespaces for users here");
        List<Integer> ports = TestPorts.take(2);
        String address = "127.0.0.1:" + ports.get(0);
        String admin = "127.0.0.1:" + ports.get(1);
        Path data = directory.resolve("data");
        Path clock = Files.createFile(directory.resolve("quarters"));
        ServerProcess peer = ServerProcess.of(
                1,
                address,
                data,
                directory.resolve("peer.log"),
                List.of("--id", "1", "--data=" + data, "--client=" + address, "--admin=" + admin));
        peer.heap("512m");
        peer.runs(programWithClock(clock));
        peer.launchBy(SmallDisk.launcher(data, diskMib));
        peer.start();
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(address)
                .withoutSession()
                .requestTimeout(SOON)
                .start();
        try {
            write(client, IntStream.range(0, znodes), valueBytes);
            long usedMax = 0;
            for (int quarter = 1; quarter < QUARTERS; quarter++) {
                if (quarter % QUARTERS_PER_HOUR == 0 || quarter >= QUARTERS - BUSY_QUARTERS) {
                    Files.write(clock, new byte[quarter]);
                    int[] order = shuffled(znodes);
                    write(client, IntStream.of(order), valueBytes);
                    usedMax = Math.max(usedMax, diskMib * MIB - SmallDisk.freeBytes(peer));
                }
            }
            Thread.sleep(3_000); // the metrics of the undo log are two seconds old at most
            System.out.printf(
                    "%d znodes of %d bytes on %d MiB: undo log %.0f MiB, reach %.1f hours, shortened %.0f, files at most %d MiB%n",
                    znodes,
                    valueBytes,
                    diskMib,
                    metric(admin, "bytes") / MIB,
                    metric(admin, "reach_seconds") / 3_600,
                    metric(admin, "shortened"),
                    usedMax / MIB);
            assertThat(peer.output()).doesNotContain("journal.freeBytesMin (");
        } finally {
            peer.kill();
            client.close().timeout(Duration.ofSeconds(1)).onErrorComplete().block(); // its peer is gone
            TestPorts.giveBack(ports);
        }
    }

    /** The peer's transactions take place a minute after as many quarter hours as the file has bytes. */
    private List<String> programWithClock(Path clock) throws IOException {
        Path root = PatchedServer.SOURCE_ROOTS.get(0);
        Path source = root.resolve("io/fluxkeeper/server/runtime/RunningPeer.java");
        long start = System.currentTimeMillis()
                / Duration.ofDays(1).toMillis()
                * Duration.ofDays(1).toMillis();
        String reader = "() -> " + start + "L + 60_000 + 900_000 * new java.io.File(\"" + clock + "\").length()";
        PatchedServer program = new PatchedServer(directory.resolve("program"));
        program.put(root, source, Files.readString(source).replace("System::currentTimeMillis", reader));
        program.compile();
        return program.command();
    }

    private int[] shuffled(int count) {
        int[] order = new int[count];
        for (int i = 0; i < count; i++) {
            int other = random.nextInt(i + 1);
            order[i] = order[other];
            order[other] = i;
        }
        return order;
    }

    private void write(FluxkeeperClient client, IntStream znodes, int valueBytes) {
        Flux.fromStream(znodes.boxed())
                .<Operation>map(znode -> {
                    byte[] value = new byte[valueBytes];
                    random.nextBytes(value);
                    return new RecipeOperation.Put(ZnodePath.of("/app/" + znode % 100 + "/" + znode), value);
                })
                .buffer(Math.max(1, TRANSACTION_BYTES / valueBytes))
                .concatMap(client.raw()::multi)
                .blockLast();
    }

    private double metric(String admin, String name) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + admin + "/metrics"))
                .build();
        Matcher line = Pattern.compile("(?m)^fluxkeeper_undo_" + name + "\\S* (\\S+)$")
                .matcher(
                        http.send(request, HttpResponse.BodyHandlers.ofString()).body());
        assertThat(line.find()).as(name).isTrue();
        return Double.parseDouble(line.group(1));
    }
}
