package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Simulates an operator's machines locally, so that tests can run commands exactly as the manual shows them. In a
 * command, the address {@code 10.0.0.N} maps to machine N's ports on 127.0.0.1, and paths map to that machine's own
 * directory.
 */
final class Machines implements AutoCloseable {
    /** The data directory in all commands of the manual. */
    static final String DATA = "/var/lib/fluxkeeper";

    private static final Pattern PEER_ADDRESS = Pattern.compile("10\\.0\\.0\\.(\\d+):7501:7401");
    private static final Pattern PEER_ID = Pattern.compile("--id (\\d+)");
    private static final Pattern VARIABLE = Pattern.compile("([A-Z]+)=(.*)");
    private static final Pattern CLIENT_ADDRESS = Pattern.compile("10\\.0\\.0\\.(\\d+):7401");

    private static final int RESTARTS_MAX = 20;

    private final String consensus;
    private final List<Integer> ports;
    private final List<Machine> machines = new ArrayList<>();

    /** A proxy that one machine dials instead of another machine. */
    record Cable(Machine from, Machine to, FaultyProxy proxy) {}

    private final List<Cable> cables = new ArrayList<>();

    /** @param consensus the algorithm's name, as given on the command line */
    Machines(Path directory, String consensus, int count) {
        this.consensus = consensus;
        ports = TestPorts.take(2 * count);
        for (int i = 0; i < count; i++) {
            Path disk = directory.resolve("machine-" + (i + 1));
            try {
                Files.createDirectories(disk.resolve(DATA.substring(1)).getParent());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            machines.add(new Machine(this, i + 1, ports.get(2 * i), ports.get(2 * i + 1), disk));
        }
    }

    /** Returns both algorithms, or the one that {@code -Dfault.consensus} names. */
    static Stream<String> algorithms() {
        String only = System.getProperty("fault.consensus");
        return only == null ? Stream.of("zab", "multi-paxos") : Stream.of(only);
    }

    /** The value of {@code --ensemble} with peer 1 on the first of these machines, peer 2 on the second, and so on. */
    static String line(int... on) {
        return IntStream.range(0, on.length)
                .mapToObj(i -> (i + 1) + "=10.0.0." + on[i] + ":7501:7401")
                .collect(Collectors.joining(","));
    }

    /** Splits a script into one command per line, and expands the variables that {@code NAME=VALUE} lines define. */
    List<String> expand(String script) {
        Map<String, String> variables = new HashMap<>();
        List<String> commands = new ArrayList<>();
        script.lines().forEach(line -> {
            Matcher variable = VARIABLE.matcher(line);
            if (variable.matches()) {
                variables.put("$" + variable.group(1), variable.group(2));
                return;
            }
            commands.add(Arrays.stream(line.split(" "))
                    .map(word -> variables.getOrDefault(word, word))
                    .collect(Collectors.joining(" ")));
        });
        return commands;
    }

    /** Runs every command of the script that starts a peer, on that peer's machine, without waiting. */
    void type(String script) {
        expand(script).forEach(this::typeLine);
    }

    /** Runs the command on its peer's machine, replacing the process that runs there. */
    Machine typeLine(String command) {
        Machine machine = at(command);
        machine.restart(command);
        return machine;
    }

    /** Returns the machine that the command's {@code --ensemble} assigns to its peer. */
    Machine at(String command) {
        Matcher id = PEER_ID.matcher(command);
        if (id.find()) {
            Matcher address =
                    Pattern.compile("[ ,]" + id.group(1) + "=" + PEER_ADDRESS).matcher(command);
            if (address.find()) {
                return named(address);
            }
        }
        throw new AssertionError("no peer's address is in: " + command);
    }

    /**
     * Returns the command that starts a peer.
     *
     * @param more additional flags
     */
    static String server(int id, String line, String... more) {
        return "fluxkeeper server --id " + id + " --ensemble " + line + " --data " + DATA
                + Arrays.stream(more).map(flag -> " " + flag).collect(Collectors.joining());
    }

    /** Starts each peer on the machine with the same number. */
    void start(String line, List<Integer> peers, String... more) {
        peers.forEach(id -> get(id).run(server(id, line, more)));
    }

    /** Starts the peers, waits until they serve, and writes through them. */
    AcknowledgedWrites inService(String line, List<Integer> peers) {
        start(line, peers);
        peers.forEach(id -> get(id).awaitServing());
        AcknowledgedWrites owed = new AcknowledgedWrites(this);
        owed.mustWrite("first", 20, peers.stream().mapToInt(id -> id).toArray());
        return owed;
    }

    /** Writes enough data for a snapshot transfer to take noticeable time. */
    void writeMegabytes(int count, int by) {
        FluxkeeperClient client = get(by).peer().connect();
        for (int i = 0; i < 2 * count; i++) {
            client.raw().create("/large-" + i, new byte[512 << 10]).block(SOON);
        }
        client.close().block(SOON);
    }

    Machine get(int number) {
        return machines.get(number - 1);
    }

    List<Machine> all() {
        return machines;
    }

    String consensus() {
        return consensus;
    }

    void awaitServing(int... numbers) {
        Arrays.stream(numbers).forEach(number -> get(number).awaitServing());
    }

    /** Waits until the peer votes again, which it does not at first after losing its disk. */
    void awaitVote(int number) {
        Awaitility.await("machine " + number + " has a vote")
                .atMost(SOON)
                .until(() -> get(number)
                        .status()
                        .filter(status -> status.serving() && !status.role().equals("LEARNING"))
                        .isPresent());
    }

    String[] addresses(int... numbers) {
        return Arrays.stream(numbers)
                .mapToObj(number -> get(number).clientAddress())
                .toArray(String[]::new);
    }

    List<ServerProcess> peers(int... numbers) {
        return Arrays.stream(numbers).mapToObj(number -> get(number).peer()).toList();
    }

    Machine leader() {
        return Awaitility.await("a leader")
                .atMost(SOON)
                .until(() -> machines.stream().filter(Machines::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leads(Machine machine) {
        return machine.status()
                .filter(status -> status.serving() && status.role().equals("LEADING"))
                .isPresent();
    }

    /** Restarts the leader until one of the wanted peers is elected. */
    void leadBy(String line, Integer... wanted) {
        for (int restarts = 0; restarts < RESTARTS_MAX; restarts++) {
            Machine leader = leader();
            if (List.of(wanted).contains(leader.number)) {
                return;
            }
            leader.restart(server(leader.number, line));
            leader.awaitServing();
        }
        throw new AssertionError("none of the peers " + List.of(wanted) + " becomes the leader" + saidByAll());
    }

    /** Waits until every started peer is listening for clients or has exited. */
    void awaitListening() {
        Awaitility.await("all peers listen")
                .atMost(SOON)
                .until(() -> machines.stream().allMatch(Machine::hasStarted));
    }

    void stop(int... numbers) {
        Arrays.stream(numbers).forEach(number -> get(number).stop());
    }

    /** Routes the first machine's connections to the second through a proxy, from its next start. */
    FaultyProxy cable(int from, int to) {
        FaultyProxy proxy = new FaultyProxy(get(to).peerPort);
        cables.add(new Cable(get(from), get(to), proxy));
        return proxy;
    }

    List<Cable> cables() {
        return List.copyOf(cables);
    }

    /** Closes all proxies. The machines connect directly from their next start. */
    void removeCables() {
        cables.forEach(cable -> cable.proxy().close());
        cables.clear();
    }

    /** Replaces the manual's addresses with the local ones, as seen from the given machine. */
    String translate(String command, Machine at) {
        String peers = PEER_ADDRESS.matcher(command).replaceAll(found -> {
            Machine named = named(found);
            return "127.0.0.1:" + portFrom(at, named) + ":" + named.clientPort;
        });
        return CLIENT_ADDRESS.matcher(peers).replaceAll(found -> named(found).clientAddress());
    }

    private Machine named(MatchResult address) {
        return get(Integer.parseInt(address.group(1)));
    }

    private int portFrom(Machine at, Machine to) {
        return cables.stream()
                .filter(cable -> cable.from() == at && cable.to() == to)
                .map(cable -> cable.proxy().port())
                .findFirst()
                .orElse(to.peerPort);
    }

    /** Returns the output of all peers, for failure messages. */
    String saidByAll() {
        return machines.stream()
                .map(machine -> "\n" + machine + ", " + machine.status() + ":\n" + machine.said())
                .collect(Collectors.joining());
    }

    @Override
    public void close() {
        machines.stream().filter(Machine::isUp).forEach(Machine::kill);
        removeCables();
        TestPorts.giveBack(ports);
    }
}
