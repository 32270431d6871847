package io.fluxkeeper.server.fault;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
 * The machines of an operator, all on this one. In the commands that are typed there, machine N has the address
 * {@code 10.0.0.N}, which stands for ports of its own at 127.0.0.1, and paths lead to a disk of its own. So a test runs a
 * command as the manual shows it.
 */
final class Machines implements AutoCloseable {
    /** Where every command of the manual has its data. */
    static final String DATA = "/var/lib/fluxkeeper";

    private static final Pattern PEER_ADDRESS = Pattern.compile("10\\.0\\.0\\.(\\d+):7501:7401");
    private static final Pattern PEER_ID = Pattern.compile("--id (\\d+)");
    private static final Pattern VARIABLE = Pattern.compile("([A-Z]+)=(.*)");
    private static final Pattern CLIENT_ADDRESS = Pattern.compile("10\\.0\\.0\\.(\\d+):7401");

    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final int RESTARTS_MAX = 20;

    private final String consensus;
    private final List<Integer> ports;
    private final List<Machine> machines = new ArrayList<>();

    /** What a machine dials instead of another one. */
    private record Cable(Machine from, Machine to, FaultyProxy proxy) {}

    private final List<Cable> cables = new ArrayList<>();

    /** @param consensus the algorithm's name, as the flag has it */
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

    /** Both, or the one that {@code -Dfault.consensus} names. */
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

    /** The commands of a script, one a line, with the values of its variables in them: {@code NAME=VALUE} gives one. */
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

    /** Types all commands of a script that start peers, each on its machine, without waiting. */
    void type(String script) {
        expand(script).forEach(this::typeLine);
    }

    /** Types the command on the machine of its peer, in the place of what runs there. */
    Machine typeLine(String command) {
        Machine machine = at(command);
        machine.restart(command);
        return machine;
    }

    /** The machine where its ensemble has the peer. */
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

    /** The command that starts a peer. @param more flags */
    static String server(int id, String line, String... more) {
        return "fluxkeeper server --id " + id + " --ensemble " + line + " --data " + DATA
                + Arrays.stream(more).map(flag -> " " + flag).collect(Collectors.joining());
    }

    /** Types, on the machine with the number of each peer, the command that starts it. */
    void start(String line, List<Integer> peers, String... more) {
        peers.forEach(id -> get(id).run(server(id, line, more)));
    }

    /** Starts them, waits until they serve, and has them write. */
    OwedWrites inService(String line, List<Integer> peers) {
        start(line, peers);
        peers.forEach(id -> get(id).awaitServing());
        OwedWrites owed = new OwedWrites(this);
        owed.mustWrite("first", 20, peers.stream().mapToInt(id -> id).toArray());
        return owed;
    }

    /** So much that copying the state takes its time. */
    void writeMegabytes(int count, int by) {
        FluxkeeperClient client = get(by).peer().connect();
        for (int i = 0; i < 2 * count; i++) {
            client.create("/large-" + i, new byte[512 << 10]).block(PATIENCE);
        }
        client.close().block(PATIENCE);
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

    /** It is no longer without one, as a peer is that has lost its disk. */
    void awaitVote(int number) {
        Awaitility.await("machine " + number + " has a vote")
                .atMost(PATIENCE)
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
                .atMost(PATIENCE)
                .until(() -> machines.stream().filter(Machines::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leads(Machine machine) {
        return machine.status()
                .filter(status -> status.serving() && status.role().equals("LEADING"))
                .isPresent();
    }

    /** Restarts leaders until it is one of these. */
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

    /** Every peer that was started listens for clients, or has ended. */
    void awaitListening() {
        Awaitility.await("all peers listen")
                .atMost(PATIENCE)
                .until(() -> machines.stream().allMatch(Machine::hasStarted));
    }

    void stop(int... numbers) {
        Arrays.stream(numbers).forEach(number -> get(number).stop());
    }

    /** From its next start on, the first machine dials the second by this. */
    FaultyProxy cable(int from, int to) {
        FaultyProxy proxy = new FaultyProxy(get(to).peerPort);
        cables.add(new Cable(get(from), get(to), proxy));
        return proxy;
    }

    /** With the addresses that the manual's have here, as seen from that machine. */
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

    /** For whoever reads why a test failed. */
    String saidByAll() {
        return machines.stream()
                .map(machine -> "\n" + machine + ", " + machine.status() + ":\n" + machine.said())
                .collect(Collectors.joining());
    }

    @Override
    public void close() {
        machines.stream().filter(Machine::isUp).forEach(Machine::kill);
        cables.forEach(cable -> cable.proxy().close());
        TestPorts.giveBack(ports);
    }
}
