package io.fluxkeeper.client;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.SimulatedHost;
import io.fluxkeeper.client.connection.Timer;
import io.fluxkeeper.client.session.CallObserver;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.session.StatusRequest;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.tls.ClientTls;
import io.fluxkeeper.link.tls.TlsFiles;
import io.micrometer.observation.ObservationRegistry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Options of a client. All have defaults that suit an ensemble in one location, except the addresses. */
public final class FluxkeeperClientBuilder {
    private final List<Address> addresses = new ArrayList<>();
    private final List<ClientRequest.Authenticate> proofs = new ArrayList<>();
    private RootPath root = RootPath.NONE;
    private boolean session = true;
    private boolean closeOnExit;
    private boolean lasting;
    private boolean learnsPeers = true;
    private Duration sessionTimeout = Duration.ofSeconds(10);
    private Duration connectTimeout = Duration.ofSeconds(3);
    private Duration requestTimeout = Duration.ofSeconds(30);
    private Duration retryDelayMin = Duration.ofMillis(20);
    private Duration retryDelayMax = Duration.ofSeconds(1);
    private Duration keepAlive = Duration.ofSeconds(2);
    private Duration keepAliveTimeout = Duration.ofSeconds(10);
    private int pendingWritesMax = 10_000;
    private int pendingReadsMax = 10_000;
    private boolean secured;
    private @Nullable Path trusted;
    private @Nullable Path ownCertificate;
    private @Nullable Path ownKey;
    private @Nullable String serverName;
    /** Of those four, once it was needed: a command line asks for several clients, and needs one. */
    private @Nullable ClientTls ready;

    private @Nullable CallObserver observer;
    private @Nullable Timer timer;
    private @Nullable Random random;

    FluxkeeperClientBuilder() {}

    /**
     * Adds peers as {@code HOST:PORT}, separately or comma-separated. One that answers is enough, so name them all.
     * A path after a port is the {@link #root(String)}: {@code "10.0.0.1:7400,10.0.0.2:7400/app"}.
     *
     * @throws IllegalArgumentException that says what is wrong with one
     */
    public FluxkeeperClientBuilder addresses(String... hostsAndPorts) {
        for (String list : hostsAndPorts) {
            for (String each : list.split(",", -1)) {
                add(each.strip());
            }
        }
        return this;
    }

    private void add(String address) {
        if (address.contains("://")) {
            throw new IllegalArgumentException("an address is HOST:PORT, without a protocol, not \"" + address + "\"");
        }
        int slash = address.indexOf('/');
        addresses.add(Address.parse(slash > 0 ? address.substring(0, slash) : address));
        if (slash > 0) {
            root(address.substring(slash));
        }
    }

    /**
     * Makes a znode the client's {@code /}: all paths of calls, answers, events and recipes are relative to it. If it is
     * missing, a client with a session creates it when it connects. It keeps names apart; to keep others out, give it an
     * access control list.
     *
     * @param path such as {@code /app}; {@code /} changes nothing
     * @throws IllegalArgumentException if it is no path, or if another root was given before
     */
    public FluxkeeperClientBuilder root(String path) {
        RootPath wanted;
        try {
            wanted = new RootPath(ZnodePath.of(path));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("root: " + wrong.getMessage(), wrong);
        }
        if (root.isNone()) {
            root = wanted;
        } else if (!wanted.isNone() && !wanted.equals(root)) {
            throw new IllegalArgumentException("a client has one root, not both " + root.top() + " and " + path);
        }
        return this;
    }

    /** The root that was given so far, also as part of an address; {@code /} for none. */
    public ZnodePath root() {
        return root.top();
    }

    /**
     * The service ends the session when it has not heard from the client for so long; it may shorten or lengthen this.
     */
    public FluxkeeperClientBuilder sessionTimeout(Duration timeout) {
        sessionTimeout = timeout;
        return this;
    }

    /**
     * Proves who the client is to every peer it connects to, for access control lists. Several proofs add up.
     *
     * @param scheme {@code user} for one of the ensemble's users, {@code digest}, or {@code super} for an operator
     * @param proof {@code NAME:PASSWORD}, of {@code user} also {@code NAME:TOKEN}; of {@code super}, what the file {@code operator.token} in the data directory of the
     *     peer says
     */
    public FluxkeeperClientBuilder authenticate(String scheme, String proof) {
        proofs.add(new ClientRequest.Authenticate(scheme, proof.getBytes(StandardCharsets.UTF_8)));
        return this;
    }

    /**
     * Connects by TLS 1.3. The peers' certificates have to have the names or addresses that the client connects to. Each new
     * connection reads the file again, and that of {@link #certificate}, if they were replaced.
     *
     * @param ca a PEM file of the authorities that they come from; null for those that Java trusts
     * @throws IllegalArgumentException when it connects, naming a file that cannot be used
     */
    public FluxkeeperClientBuilder tls(@Nullable Path ca) {
        secured = true;
        trusted = ca;
        ready = null;
        return this;
    }

    /**
     * Shows the peers a certificate: who the client is, for access control lists of the scheme {@code x509}. Implies TLS.
     *
     * @param certificate a PEM file, with the certificates that lead to its authority
     * @param key its private key, in PEM format and not encrypted
     */
    public FluxkeeperClientBuilder certificate(Path certificate, Path key) {
        secured = true;
        ownCertificate = certificate;
        ownKey = key;
        ready = null;
        return this;
    }

    /** The name that the peers' certificates have, if the client reaches them by another: through a tunnel. */
    public FluxkeeperClientBuilder tlsServerName(String name) {
        serverName = name;
        ready = null;
        return this;
    }

    private @Nullable ClientTls tls() {
        ClientTls known = ready;
        if (known == null && secured) {
            known = ClientTls.of(new TlsFiles(ownCertificate, ownKey, trusted), serverName);
            ready = known;
        }
        return known;
    }

    /**
     * The client connects to its {@link #addresses} only, as it must if a proxy is not to be bypassed. Otherwise it learns
     * where the peers are once the members have been changed, and tries those addresses too.
     */
    public FluxkeeperClientBuilder givenAddressesOnly() {
        learnsPeers = false;
        return this;
    }

    /** No session: the client can read, and write persistent znodes, at most once. */
    public FluxkeeperClientBuilder withoutSession() {
        session = false;
        return this;
    }

    /**
     * A client for as long as the application lives: when its session expires, it opens another. Watches, observations
     * and caches miss nothing, and calls wait, up to their {@code requestTimeout}. Only writes in progress fail, as
     * they must not be applied twice. The ephemeral znodes are gone with the session, which
     * {@link FluxkeeperClient#sessionEvents} reports.
     */
    public FluxkeeperClientBuilder lasting() {
        lasting = true;
        return this;
    }

    /**
     * Closes the client when the process ends, also by SIGTERM, so that its locks and leadership are free at once and not when
     * its session expires. The process waits up to five seconds for that. Stop what must not go on without them first.
     */
    public FluxkeeperClientBuilder closeOnExit() {
        closeOnExit = true;
        return this;
    }

    /**
     * Time for one peer to accept the connection and attach the session. If it does not even accept within half a
     * second, the next peer is tried alongside.
     */
    public FluxkeeperClientBuilder connectTimeout(Duration timeout) {
        connectTimeout = timeout;
        return this;
    }

    /**
     * Time for a call, or for connecting, including all retries; zero for no limit. It holds whatever the other options
     * are.
     */
    public FluxkeeperClientBuilder requestTimeout(Duration timeout) {
        requestTimeout = timeout;
        return this;
    }

    /** Shortest and longest pause after all peers failed or one was too busy; it doubles each time. */
    public FluxkeeperClientBuilder retryDelay(Duration shortest, Duration longest) {
        retryDelayMin = shortest;
        retryDelayMax = longest;
        return this;
    }

    /** Interval of keep-alives, and how long a silent connection counts as alive. */
    public FluxkeeperClientBuilder keepAlive(Duration interval, Duration timeout) {
        keepAlive = interval;
        keepAliveTimeout = timeout;
        return this;
    }

    /** How many writes may be queued; beyond that, {@link TooBusyException}. */
    public FluxkeeperClientBuilder pendingWritesMax(int writes) {
        pendingWritesMax = writes;
        return this;
    }

    /** How many reads may be unanswered; beyond that, {@link TooBusyException}. */
    public FluxkeeperClientBuilder pendingReadsMax(int reads) {
        pendingReadsMax = reads;
        return this;
    }

    /**
     * Makes an observation of each call: a span of a trace, if the registry has a handler for that. Peers are told which
     * trace a request belongs to. Needs {@code io.micrometer:micrometer-observation}.
     */
    public FluxkeeperClientBuilder observationRegistry(ObservationRegistry registry) {
        observer = new ObservedCalls(registry);
        return this;
    }

    /** Another clock and other timers; for tests. */
    FluxkeeperClientBuilder timer(Timer other) {
        timer = other;
        return this;
    }

    /** Another source of randomness, for the order of the peers and the length of pauses; for tests. */
    FluxkeeperClientBuilder random(Random other) {
        random = other;
        return this;
    }

    /**
     * Connects. Cold: every subscription creates a client with its own session, on one of Reactor Netty's shared event
     * loops, and emits it there once a peer has opened the session. Cancelling gives up. Fails with
     * {@link NotReachableException} after {@code requestTimeout}, or at once if no peer will ever accept the
     * connection; with {@link BadRequestException} or {@link RefusedException} if a peer refuses the session, or
     * to create the {@link #root(String)}.
     *
     * @throws IllegalArgumentException that names the invalid option
     */
    public Mono<FluxkeeperClient> connect() {
        ClientOptions options = options();
        Timer clock = timer;
        Random chance = random;
        boolean closes = closeOnExit;
        RootPath top = root;
        boolean createsRoot = session && !top.isNone();
        return Mono.defer(() -> ClientSession.open(
                        options, ClientLoop.next(clock), chance == null ? SimulatedHost.newRandom() : chance))
                .map(opened -> new FluxkeeperClient(opened, top))
                .transform(opening -> createsRoot ? opening.flatMap(MissingZnodes::withRoot) : opening)
                .doOnNext(client -> {
                    if (closes && !SimulatedHost.isInUse()) {
                        OpenAtExit.add(client);
                    }
                });
    }

    /**
     * Returns a client at once, for an application that must start while the service is away. It tries to connect until it is
     * closed, and logs why it cannot. Meanwhile calls wait up to their {@code requestTimeout}, watches and recipes wait, and
     * {@link FluxkeeperClient#sessionStates} emits nothing.
     *
     * @throws IllegalArgumentException that names the invalid option
     */
    public FluxkeeperClient start() {
        ClientSession started = ClientSession.inBackground(
                options(), ClientLoop.next(timer), random == null ? SimulatedHost.newRandom() : random);
        FluxkeeperClient client = new FluxkeeperClient(started, root);
        if (session && !root.isNone()) {
            MissingZnodes.createAhead(new FluxkeeperClient(started, RootPath.NONE), root.top());
        }
        if (closeOnExit && !SimulatedHost.isInUse()) {
            OpenAtExit.add(client);
        }
        return client;
    }

    /**
     * Like {@link #statusOfAllPeers(Duration)}, within {@code connectTimeout}.
     *
     * @throws IllegalArgumentException that names the invalid option
     */
    public Flux<PeerStatus> statusOfAllPeers() {
        return statusOfAllPeers(connectTimeout);
    }

    /**
     * Asks every address for its status, like {@link FluxkeeperClient#statusOfAllPeers(Duration)}, but without a
     * client, so it also works if no peer can be reached. Cold.
     *
     * @param timeout for the whole call; the other options have no effect
     * @throws IllegalArgumentException that names the invalid option
     */
    public Flux<PeerStatus> statusOfAllPeers(Duration timeout) {
        ClientOptions.positive("timeout", timeout);
        ClientOptions options = options();
        Timer clock = timer;
        return Flux.defer(() -> StatusRequest.askAll(options, timeout, ClientLoop.next(clock)));
    }

    /** The current options. @throws IllegalArgumentException that names the invalid option */
    ClientOptions options() {
        return new ClientOptions(
                addresses,
                session,
                sessionTimeout,
                connectTimeout,
                requestTimeout,
                retryDelayMin,
                retryDelayMax,
                keepAlive,
                keepAliveTimeout,
                pendingWritesMax,
                pendingReadsMax,
                lasting,
                proofs,
                tls(),
                observer,
                learnsPeers);
    }
}
