package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.operator.CommandLines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Disk faults and operator mistakes against server processes. Either nothing is lost and the service recovers, or a message gives a
 * next step, which the test follows. {@link RepairIT}, {@link FullDiskIT} and {@link PausedLeaderIT} cover flipped bytes, full disks
 * and a paused leader.
 *
 * <p>A host is a set of ports and a data directory. Production runs on hosts 1 to 3; hosts 4 to 6 are for copies and moves.
 */
@Tag("long")
class RecoveryScenarios {
    private static final int HOSTS = 6;
    private static final int LARGE_VALUES = 40;
    private static final Pattern SUGGESTED_COMMAND = Pattern.compile("fluxkeeper (ensemble( \\d=[\\d.:]*\\d)+)");
    private static final List<String> CLI = List.of("-jar", "../reactive-client/target/fluxkeeper-cli.jar");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Integer> ports = TestPorts.take(3 * HOSTS);
    private final Map<Integer, ServerProcess> peers = new TreeMap<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private List<String> program = ServerProcess.PROGRAM;
    private List<String> commonFlags = List.of();
    private String consensus;

    @AfterEach
    void killAll() {
        peers.values().stream().filter(ServerProcess::isAlive).forEach(ServerProcess::kill);
        TestPorts.giveBack(ports);
    }

    // Disks

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aCleanupJobThatDeletesLogFilesLosesNothing(String algorithm) throws Exception {
        configure("store.commitInterval: 100ms");
        startThree(algorithm);
        for (int i = 0; i < LARGE_VALUES; i++) {
            String path = "/n-" + i;
            byte[] value = largeValue(i);
            call(1, client -> client.raw().create(path, value));
        }
        await("the first values have left every journal").until(() -> {
            call(1, client -> client.raw().set("/a", null));
            return IntStream.of(1, 2, 3)
                    .noneMatch(host -> files(host, "values-*").isEmpty());
        });

        for (int host = 1; host <= 3; host++) {
            for (Path file : files(host, "*.log")) {
                Files.deleteIfExists(file);
            }
        }
        stop(1, 2, 3);
        startAll(1, 2, 3);

        awaitServing(1, 2, 3);
        for (int host = 1; host <= 3; host++) {
            for (int i = 0; i < LARGE_VALUES; i++) {
                String path = "/n-" + i;
                byte[] read = call(host, client -> client.raw().get(path)).data();
                assertThat(Arrays.equals(read, largeValue(i)))
                        .as("%s on host %d", path, host)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aFollowerWhoseFsyncHangsStopsServingUntilItReturns(String algorithm) throws Exception {
        injectFsyncFaults();
        startThree(algorithm);
        int leader = awaitLeader();
        int follower = leader % 3 + 1;

        Path fault = Files.createFile(fsyncFault(follower, "hangs"));
        create(leader, "/b");

        await("the follower is not ready").until(() -> get(follower, "/readyz").statusCode() == 503);
        assertThat(status(follower).serving()).isFalse();
        assertThat(status(follower).note()).containsIgnoringCase("disk");
        create(leader, "/c");

        Files.delete(fault);

        await("the follower is ready").until(() -> get(follower, "/readyz").statusCode() == 200);
        assertTree(List.of(1, 2, 3), "a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void leaderWithOneSecondFsyncsTransfersLeadership(String algorithm) throws Exception {
        injectFsyncFaults();
        startThree(algorithm);
        int slow = awaitLeader();
        int follower = slow % 3 + 1;
        List<String> written = new ArrayList<>(List.of("a"));

        Files.createFile(fsyncFault(slow, "slow"));

        await("another peer leads").until(() -> {
            String name = "n-" + written.size();
            create(follower, "/" + name);
            written.add(name);
            return leaders().stream().anyMatch(host -> host != slow);
        });
        assertTree(List.of(1, 2, 3), written.toArray(String[]::new));
        assertThat(awaitLeader()).isNotEqualTo(slow);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aFollowerThatHealsFromTheLeadersLogDeletesItsDamagedState(String algorithm) throws Exception {
        startThree(algorithm);
        int leader = awaitLeader();
        int follower = leader % 3 + 1;
        List<ServerProcess> others = List.of(peers.get(leader), peers.get(follower % 3 + 1));
        call(follower, client -> client.raw().set("/a", "<marker>".getBytes(ISO_8859_1)));
        stop(follower);
        Files.write(files(follower, "state-*").get(0), largeValue(0));
        for (Path file : files(follower, "journal-*")) { // with an intact journal, it would need no other peer
            Files.writeString(file, Files.readString(file, ISO_8859_1).replace("<marker>", "!marker>"), ISO_8859_1);
        }

        others.forEach(ServerProcess::pause); // so that the file can be seen before the follower heals
        start(follower, 1, 2, 3);
        await("the state is set aside")
                .until(() -> !files(follower, "damaged-state-*").isEmpty());
        others.forEach(ServerProcess::goOn);

        assertTree(List.of(1, 2, 3), "a");
        assertThat(metric(follower, "fluxkeeper_sync\\w*\\{.*DIFF")).isPositive();
        assertThat(metric(follower, "fluxkeeper_sync\\w*\\{.*SNAP")).isZero();
        await("no leftovers")
                .untilAsserted(() -> assertThat(files(follower, "damaged-*")).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aFollowerThatMissed150MegabytesKeepsNoOldState(String algorithm) throws Exception {
        startThree(algorithm);
        int leader = awaitLeader();
        int follower = leader % 3 + 1;
        stop(follower);
        List<Path> oldState = files(follower, "state-*");
        call(
                leader,
                client -> Flux.range(0, 250)
                        .concatMap(i -> client.raw().set("/a", largeValue(i)))
                        .last());

        start(follower, 1, 2, 3);

        assertTree(List.of(follower), "a");
        assertThat(Arrays.equals(
                        call(follower, client -> client.raw().get("/a")).data(), largeValue(249)))
                .isTrue();
        await("a snapshot has replaced the state")
                .untilAsserted(() -> assertThat(files(follower, "state-*")).doesNotContainAnyElementsOf(oldState));
        assertThat(files(follower, "kept-*")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aWatchDoesNotResumeAfterTheServiceWasEmptied(String algorithm) throws Exception {
        startThree(algorithm);

        call(1, client -> client.raw().set("/a", new byte[1]));
        String address = peers.get(1).clientAddress;
        String printed = run(0, CLI, "-c", address, "watch", "--from", "0:0", "--count", "2", "/a");
        String position = printed.lines().toList().get(1).split(" ")[0];

        empty(1, 2, 3);
        startThree(algorithm);
        call(
                1,
                client -> Flux.range(0, 50)
                        .concatMap(i -> client.raw().set("/a", new byte[2]))
                        .last());

        assertThat(run(1, CLI, "-c", address, "watch", "--from", position, "--count", "1", "/a"))
                .contains("OTHER_HISTORY");
        assertThat(run(0, CLI, "-c", address, "observe", "--count", "3", "/")).contains("/a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aLowDiskIsNamedToClientsAndOperators(String algorithm) throws Exception {
        startThree(algorithm);
        stop(1, 2, 3);
        configure("journal.freeBytesMin: " + (Files.getFileStore(directory).getUsableSpace() >> 20) * 3 / 2 + "MiB");
        startAll(1, 2, 3);
        awaitServing(1, 2, 3);

        assertThat(cli(1, "create /b").err()).contains("journal.freeBytesMin");
        assertThat(status(1).note()).contains("journal.freeBytesMin");
        assertThat(get(1, "/readyz").body()).contains("journal.freeBytesMin");
    }

    // Membership and restore

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aStaleSinglePeerFlagDoesNotSplitTheEnsemble(String algorithm) throws Exception {
        consensus = algorithm;
        startAll(1);
        awaitServing(1);
        create(1, "/a");
        start(2, 1, 2, 3);
        start(3, 1, 2, 3);
        changeMembers(1, "ensemble 2=" + address(2) + " 3=" + address(3));
        create(1, "/b");
        assertTree(List.of(1, 2, 3), "a", "b");

        start(1, 1);
        assertTree(List.of(1), "a", "b");
        create(1, "/c");

        empty(1);
        start(1, 1);
        awaitRefusal(1, "--ensemble");

        start(1, 1, 2, 3);
        assertTree(List.of(1, 2, 3), "a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void anEmptiedPeerThatStartedAloneStopsServingWhenItsEnsembleReturns(String algorithm) throws Exception {
        startThreeWithMemberList(algorithm);
        stop(2, 3);
        empty(1);
        startAll(1);
        awaitServing(1);

        start(2, 1, 2, 3);
        start(3, 1, 2, 3);

        awaitRefusal(1, "--ensemble", "directory");
        await("the conflict is visible").until(() -> metric(2, "fluxkeeper_peers_foreign") > 0);

        empty(1);
        start(1, 1, 2, 3);
        assertTree(List.of(1, 2, 3), "a");
    }

    @ParameterizedTest
    @CsvSource({"zab, true", "multi-paxos, true", "zab, false", "multi-paxos, false"})
    void aRestoredPeerAcknowledgesNothingWhileTheOthersHaveTheirOldData(String algorithm, boolean backToTheBackup)
            throws Exception {
        String backup = backUpBetweenTwoWrites(algorithm);
        empty(1);
        restore(backup, 1, "--ensemble", ensembleFlag(1, 2, 3));

        start(1, 1, 2, 3);
        awaitRefusal(1, "2, 3");
        assertThat(cli(1, "create /early").code()).isNotZero();
        start(2, 1, 2, 3);
        start(3, 1, 2, 3);

        assertTree(List.of(2, 3), "a", "b");
        awaitRefusal(1, "backup", "director");

        if (backToTheBackup) {
            empty(2, 3);
            start(2, 1, 2, 3);
            start(3, 1, 2, 3);
            assertTree(List.of(1, 2, 3), "a");
        } else {
            empty(1);
            start(1, 1, 2, 3);
            assertTree(List.of(1, 2, 3), "a", "b");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void restoringOnEveryPeerMakesOneEnsemble(String algorithm) throws Exception {
        String backup = backUpBetweenTwoWrites(algorithm);
        empty(1, 2, 3);
        for (int host = 1; host <= 3; host++) {
            restore(backup, host);
        }

        startAll(1, 2, 3);

        awaitServing(1, 2, 3);
        assertThat(leaders()).hasSizeLessThan(2);
        for (int host = 1; host <= 3; host++) {
            create(host, "/at-" + host);
        }
        assertTree(List.of(1, 2, 3), "a", "at-1", "at-2", "at-3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void cloneAtOtherAddressesNeverReachesProduction(String algorithm) throws Exception {
        startThreeWithMemberList(algorithm);
        stop(3); // it stays down, or production would reject the copy as a duplicate
        assertThat(Command.run(List.of("cp", "-a", data(3).toString(), data(6).toString())))
                .isZero();
        awaitServing(1, 2);

        start(3, 4, 5, 6);
        await("the copy answers").until(() -> status(6) != null);
        CommandLines.Run delete = cli(6, "delete /a");

        assertTree(List.of(1, 2), "a");
        assertThat(delete.code()).isNotZero();
        awaitRefusal(6, "--ensemble");

        commonFlags = List.of("--accept-loss"); // the manual's way to open a copy
        start(3, 4, 5, 6);
        assertTree(List.of(6), "a");
        assertThat(cli(6, "delete /a").code()).isZero();
        assertTree(List.of(6));
        assertTree(List.of(1, 2), "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void allPeersMoveToNewAddressesWithOnlyTheirFlagsChanged(String algorithm) throws Exception {
        startThreeWithMemberList(algorithm);
        stop(1, 2, 3);
        for (int host = 1; host <= 3; host++) {
            Files.move(data(host), data(host + 3));
        }

        for (int id = 3; id >= 1; id--) { // higher ids dial lower ones, so their first attempts find nobody
            start(id, 4, 5, 6);
            int host = id + 3;
            await("the peer answers").until(() -> status(host) != null);
        }

        assertTree(List.of(4, 5, 6), "a");
        runSuggestedCommand(4, address(4), address(5), address(6));
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aWrongPeerPortIsRefusedOrSurvived(String algorithm) throws Exception {
        startThreeWithMemberList(algorithm);
        String typo = "ensemble --no-wait 2=127.0.0.1:" + ports.get(4) + ":" + clientPort(2);

        CommandLines.Run refused = cli(1, typo);

        assertThat(refused.code()).isNotZero();
        assertThat(refused.err()).contains(address(2));
        changeMembers(1, "ensemble 2=" + address(2));

        stop(2); // nobody can check the address of a stopped peer
        await("the typo is accepted").until(() -> cli(1, typo).code() == 0);
        create(3, "/b");
        stop(1);
        start(2, 1, 2, 3);

        assertTree(List.of(2, 3), "a", "b");
        runSuggestedCommand(3, address(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aStaleDataFlagDoesNotServeAnEmptyTree(String algorithm) throws Exception {
        consensus = algorithm;
        String[] unit = {"--client", "127.0.0.1:" + clientPort(1), "--data", data(1).toString()};
        launch(1, 1, unit);
        awaitServing(1);
        create(1, "/a");
        stop(1);
        Files.move(data(1), data(4));
        Files.createDirectory(data(1)); // as systemd does
        configure("data: " + data(4));

        launch(1, 1, unit);

        assertThat(peers.get(1).exitCode()).isEqualTo(2);
        assertThat(peers.get(1).outputSinceStart()).contains("--data", data(4).toString());
        assertThat(data(1)).isEmptyDirectory();

        launch(1, 1, unit[0], unit[1]);
        assertTree(List.of(1), "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aRemovedMajorityThatReturnsDoesNotServe(String algorithm) throws Exception {
        startThree(algorithm);
        stop(1, 2, 3);
        commonFlags = List.of("--accept-loss");
        start(1, 1, 2, 3);
        awaitRefusal(1, "no connection to peers [2, 3]");
        awaitServing(1);
        changeMembers(1, "ensemble 2=none 3=none");
        commonFlags = List.of();

        start(2, 1, 2, 3);
        start(3, 1, 2, 3);

        awaitRefusal(2, "the ensemble has continued without this peer");
        awaitRefusal(3, "the ensemble has continued without this peer");
        await("the warning").until(() -> get(2, "/readyz").body().contains("do not count this peer as a member"));
        awaitServing(1);
    }

    // Setup

    /** Starts a new ensemble on hosts 1 to 3, with the znode {@code /a}. */
    private void startThree(String algorithm) {
        consensus = algorithm;
        startAll(1, 2, 3);
        awaitServing(1, 2, 3);
        create(1, "/a");
        assertTree(List.of(1, 2, 3), "a");
    }

    /** Any {@code ensemble} command makes the peers store a member list. */
    private void startThreeWithMemberList(String algorithm) {
        startThree(algorithm);
        changeMembers(1, "ensemble 3=" + address(3));
        for (int host = 1; host <= 3; host++) { // the second write makes each journal record the list as committed
            call(host, client -> client.raw().set("/a", null).then(client.raw().set("/a", null)));
        }
    }

    /** Leaves three stopped peers with {@code /a} and {@code /b}. Returns a backup that has only {@code /a}. */
    private String backUpBetweenTwoWrites(String algorithm) throws Exception {
        startThree(algorithm);
        String backup = directory.resolve("backup").toString();
        String token = data(1).resolve("operator.token").toString();
        run(0, ServerProcess.PROGRAM, "backup", backup, "--admin", adminAddress(1), "--token-file", token);
        create(1, "/b");
        stop(1, 2, 3);
        return backup;
    }

    private void restore(String backup, int host, String... flags) throws Exception {
        List<String> words =
                new ArrayList<>(List.of("restore", backup, "--clients-stopped", "--id", Integer.toString(host)));
        words.addAll(List.of("--data", data(host).toString(), "--consensus", consensus));
        words.addAll(List.of(flags));
        run(0, ServerProcess.PROGRAM, words.toArray(String[]::new));
    }

    private void configure(String yaml) throws IOException {
        commonFlags = List.of(
                "--config",
                Files.writeString(directory.resolve("peer.yaml"), yaml).toString());
    }

    /** Peers that start from now on delay every fsync of a file while their {@link #fsyncFault} exists. */
    private void injectFsyncFaults() throws IOException {
        String fsync = "channel.force(false);";
        PatchedServer edited = new PatchedServer(directory);
        edited.edit("journal/DiskFiles", fsync, """
                String faults = System.getProperty("fsync.faults");
                long start = System.nanoTime();
                while (Files.exists(Path.of(faults + "hangs"))
                        || Files.exists(Path.of(faults + "slow")) && System.nanoTime() - start < 1_000_000_000L) {
                    java.util.concurrent.locks.LockSupport.parkNanos(10_000_000L);
                }
                """ + fsync);
        edited.compile();
        program = edited.command();
    }

    private Path fsyncFault(int host, String kind) {
        return directory.resolve("fsync-" + host + "-" + kind);
    }

    private static byte[] largeValue(int seed) {
        byte[] value = new byte[600_000];
        new SplittableRandom(seed).nextBytes(value);
        return value;
    }

    // Hosts

    private int clientPort(int host) {
        return ports.get(HOSTS + host - 1);
    }

    private String address(int host) {
        return "127.0.0.1:" + ports.get(host - 1) + ":" + clientPort(host);
    }

    private String adminAddress(int host) {
        return "127.0.0.1:" + ports.get(2 * HOSTS + host - 1);
    }

    private Path data(int host) {
        return directory.resolve("data-" + host);
    }

    /** An {@code --ensemble} with peer 1 on the first of these hosts, and so on. */
    private String ensembleFlag(int... hosts) {
        return IntStream.range(0, hosts.length)
                .mapToObj(i -> (i + 1) + "=" + address(hosts[i]))
                .collect(Collectors.joining(","));
    }

    private void startAll(int... hosts) {
        IntStream.rangeClosed(1, hosts.length).forEach(id -> start(id, hosts));
    }

    /** Starts or restarts that peer of the {@link #ensembleFlag} for these hosts. */
    private void start(int id, int... hosts) {
        int host = hosts[id - 1];
        launch(id, host, "--ensemble", ensembleFlag(hosts), "--data", data(host).toString());
    }

    private void launch(int id, int host, String... more) {
        stop(host);
        List<String> flags = new ArrayList<>(
                List.of("--id", Integer.toString(id), "--consensus", consensus, "--admin", adminAddress(host)));
        flags.addAll(List.of(more));
        flags.addAll(commonFlags);
        Path log = directory.resolve("host-" + host + ".out");
        ServerProcess peer = ServerProcess.of(id, "127.0.0.1:" + clientPort(host), data(host), log, flags);
        peer.runs(Stream.concat(Stream.of("-Dfsync.faults=" + fsyncFault(host, "")), program.stream())
                .toList());
        peer.start();
        peers.put(host, peer);
    }

    private void stop(int... hosts) {
        for (int host : hosts) {
            ServerProcess peer = peers.remove(host);
            if (peer != null) {
                peer.terminate();
            }
        }
    }

    private void empty(int... hosts) throws IOException {
        stop(hosts);
        for (int host : hosts) {
            Files.move(data(host), Files.createTempDirectory(directory, "old").resolve("data"));
        }
    }

    private List<Path> files(int host, String glob) {
        try (DirectoryStream<Path> matching = Files.newDirectoryStream(data(host), glob)) {
            return StreamSupport.stream(matching.spliterator(), false).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // Clients

    private <T> T call(int host, Function<FluxkeeperClient, Mono<T>> request) {
        Mono<FluxkeeperClient> client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(peers.get(host).clientAddress)
                .givenAddressesOnly()
                .requestTimeout(SOON)
                .connect();
        return Mono.usingWhen(client, request, FluxkeeperClient::close).block(SOON);
    }

    private void create(int host, String path) {
        call(host, client -> client.raw().create(path, null));
    }

    private CommandLines.Run cli(int host, String command) {
        return new CommandLines(peers.get(host).clientAddress).run(command.split(" "));
    }

    private void changeMembers(int host, String command) {
        CommandLines.Run run = cli(host, command);
        assertThat(run.code()).as("%s", run).isZero();
    }

    /** Runs the {@code ensemble} command from the peer's status, once it has these addresses. The note must then disappear. */
    private void runSuggestedCommand(int host, String... addresses) {
        String note = await("a suggestion")
                .until(
                        () -> String.valueOf(status(host).note()),
                        text -> Stream.of(addresses).allMatch(text::contains));
        Matcher command = SUGGESTED_COMMAND.matcher(note);
        assertThat(command.find()).as(note).isTrue();
        changeMembers(host, command.group(1));
        await("no note").untilAsserted(() -> assertThat(status(host).note()).isNull());
    }

    /** Runs a command of the packaged jar, which must end with that exit code. Returns its output. */
    private String run(int exitCode, List<String> main, String... words) {
        ChildProcess.Result result =
                Launcher.java("-XX:TieredStopAtLevel=1", main, List.of(words)).run(SOON);
        assertThat(result.code())
                .as("the exit code of %s, which printed: %s", List.of(words), result.output())
                .isEqualTo(exitCode);
        return result.output();
    }

    private HttpResponse<String> get(int host, String path) throws Exception {
        URI uri = URI.create("http://" + adminAddress(host) + path);
        return http.send(HttpRequest.newBuilder(uri).timeout(SOON).build(), HttpResponse.BodyHandlers.ofString());
    }

    private double metric(int host, String namePattern) throws Exception {
        Matcher sample = Pattern.compile("(?m)^" + namePattern + ".* (\\S+)$")
                .matcher(get(host, "/metrics").body());
        assertThat(sample.find()).as(namePattern).isTrue();
        return Double.parseDouble(sample.group(1));
    }

    private ServerReply.Status status(int host) {
        return peers.get(host).status().orElseThrow();
    }

    private List<Integer> leaders() {
        return peers.keySet().stream()
                .filter(host -> status(host).serving() && status(host).role().equals("LEADING"))
                .toList();
    }

    // Conditions

    /** Polls on while a peer does not answer. The peers' output stays in the directory if the test fails. */
    private ConditionFactory await(String condition) {
        return Awaitility.await(condition + " (see " + directory + ")")
                .pollInterval(Duration.ofMillis(200))
                .ignoreException(NoSuchElementException.class);
    }

    private int awaitLeader() {
        return await("one leader").until(this::leaders, all -> all.size() == 1).get(0);
    }

    private void awaitServing(int... hosts) {
        for (int host : hosts) {
            await("host " + host + " serves")
                    .until(
                            () -> status(host),
                            status -> status.serving() && !status.role().equals("LEARNING"));
        }
    }

    /** Waits until the peer's status has a note with these words. The peer must not serve then. */
    private void awaitRefusal(int host, String... words) {
        await("host " + host + " says why it does not serve")
                .untilAsserted(() -> assertThat(status(host).note()).contains(words));
        assertThat(status(host).serving()).isFalse();
        await("host " + host + " is not ready") // a peer stays ready for 10 s after it has served
                .until(() -> get(host, "/readyz").statusCode() == 503);
    }

    /** Each of these hosts comes to serve, with exactly these znodes below the root. */
    private void assertTree(List<Integer> hosts, String... names) {
        for (int host : hosts) {
            awaitServing(host);
            assertThat(call(
                                    host,
                                    client -> client.raw()
                                            .sync()
                                            .then(client.raw().children("/")))
                            .names())
                    .as("the znodes on host %d", host)
                    .filteredOn(name -> !name.equals("zookeeper"))
                    .containsExactlyInAnyOrder(names);
        }
    }
}
