package io.fluxkeeper.client;

import io.fluxkeeper.client.call.ObservedCalls;
import io.fluxkeeper.client.call.RootPath;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Credential;
import io.fluxkeeper.client.connection.SimulatedHost;
import io.fluxkeeper.client.connection.Timer;
import io.fluxkeeper.client.session.CallObserver;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.session.EnsemblePin;
import io.fluxkeeper.client.session.PeerListing;
import io.fluxkeeper.client.session.StatusRequest;
import io.fluxkeeper.core.binary.JacksonModules;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.tls.ClientTls;
import io.fluxkeeper.link.tls.Password;
import io.fluxkeeper.link.tls.PinnedLogin;
import io.fluxkeeper.link.tls.TlsFiles;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Configures a client. Only the addresses are required; the defaults suit an ensemble in one location. */
public final class FluxkeeperClientBuilder {
    /** Sees each client before the application does. The tests use it to find the clients that are never closed. */
    static volatile Consumer<FluxkeeperClient> onOpened = _ -> {};

    private final List<Address> addresses = new ArrayList<>();
    private final List<Credential> credentials = new ArrayList<>();
    private RootPath root = RootPath.NONE;
    private Codec codec = Codec.json();
    private boolean session = true;
    private boolean closeOnExit;
    private boolean lasting = true;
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
    private @Nullable PinnedLogin login;
    private boolean sendsLogin = true;
    private boolean tlsEnabled;
    private @Nullable Path caFile;
    private Password keyPassword = Password.NONE;
    private Password caPassword = Password.NONE;
    private @Nullable Path ownCertificate;
    private @Nullable Path ownKey;
    private @Nullable String serverName;
    /**
     * The TLS context, built from the TLS options on first use. It is cached because the command line builds several
     * clients with the same options.
     */
    private @Nullable ClientTls cachedTls;

    private @Nullable CallObserver observer;
    private @Nullable EnsemblePin pin;
    private @Nullable Timer timer;
    private @Nullable Random random;

    FluxkeeperClientBuilder() {
        if (!Schedulers.isInNonBlockingThread()) {
            JacksonModules.find();
        }
    }

    /**
     * Adds peer addresses of the form {@code HOST:PORT}. Each argument is one address or a comma-separated list. List
     * all peers, so that the client can connect as long as any one of them is reachable. Each IP address of a host name
     * counts as a peer. A path after a port sets the
     * {@link #root(String)}: {@code "10.0.0.1:7400,10.0.0.2:7400/app"}.
     *
     * @throws IllegalArgumentException if an address is invalid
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
            throw new IllegalArgumentException(
                    "an address must be HOST:PORT, without a protocol, not \"" + address + "\"");
        }
        int slash = address.indexOf('/');
        addresses.add(Address.parse(slash > 0 ? address.substring(0, slash) : address));
        if (slash > 0) {
            root(address.substring(slash));
        }
    }

    /**
     * Sets the client's root (chroot): all paths in calls, responses, events and recipes are relative to this znode. A
     * client with a session creates the znode on connecting if it is missing. A root only separates namespaces; use an
     * ACL to restrict access.
     *
     * @param path such as {@code /app}; {@code /} has no effect
     * @throws IllegalArgumentException if the path is invalid or a different root is already set
     */
    public FluxkeeperClientBuilder root(String path) {
        RootPath wanted;
        try {
            wanted = new RootPath(ZnodePath.of(path));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("root: " + invalid.getMessage(), invalid);
        }
        if (root.isNone()) {
            root = wanted;
        } else if (!wanted.isNone() && !wanted.equals(root)) {
            throw new IllegalArgumentException(
                    "a client must have only one root, not both " + root.top() + " and " + path);
        }
        return this;
    }

    /** The root set so far, directly or as part of an address; {@code /} if none. */
    public ZnodePath root() {
        return root.top();
    }

    /**
     * Sets the session timeout. The session expires when the service has not heard from the client for this long. The
     * service may adjust the value.
     */
    public FluxkeeperClientBuilder sessionTimeout(Duration timeout) {
        sessionTimeout = timeout;
        return this;
    }

    /**
     * Connects to an ensemble that has a secret, with the line that {@code fluxkeeper users token} prints. The client
     * uses TLS, and sends the token only after it has verified the peer against the CA that the token identifies. The
     * options {@link #tls(Path)}, {@link #certificate} and {@link #tlsServerName} are then not used. Replaces an
     * earlier token or secret.
     *
     * @throws IllegalArgumentException if the text is not such a token
     */
    public FluxkeeperClientBuilder token(String token) {
        return pinnedLogin(PinnedLogin.ofToken(Objects.requireNonNull(token, "token")));
    }

    /**
     * Like {@link #token}, but reads a file, now and again for each connection, so that a running client survives the
     * rotation of its token and of the secret. If a later read fails, the client keeps its previous token.
     *
     * @throws IllegalArgumentException if the file is unreadable or has no token
     */
    public FluxkeeperClientBuilder tokenFile(Path file) {
        return pinnedLogin(PinnedLogin.ofTokenFile(file));
    }

    /**
     * Takes the {@link #token} from the environment variable {@code FLUXKEEPER_TOKEN}, or the {@link #tokenFile} from
     * {@code FLUXKEEPER_TOKEN_FILE}.
     *
     * @throws IllegalArgumentException unless exactly one of them is set, and gives a token
     */
    public FluxkeeperClientBuilder tokenFromEnvironment() {
        return pinnedLogin(PinnedLogin.ofEnvironment(System.getenv()));
    }

    /**
     * Like {@link #tokenFile}, but connects as an operator, with the ensemble's secret. An application should have a
     * token instead, because the secret also lets its holder pose as a peer. Add {@link #tls(Path)} only if the peers
     * serve clients with certificates of their own.
     *
     * @throws IllegalArgumentException if the file is unreadable or not a secret
     */
    public FluxkeeperClientBuilder secretFile(Path file) {
        return pinnedLogin(PinnedLogin.ofSecret(file));
    }

    /**
     * Uses a token or secret that is already loaded. Not part of the API.
     *
     * @hidden
     */
    public FluxkeeperClientBuilder pinnedLogin(@Nullable PinnedLogin loaded) {
        return pinnedLogin(loaded, true);
    }

    /**
     * Like {@link #pinnedLogin(PinnedLogin)}. Not part of the API.
     *
     * @param logsIn false if the token or secret is only to verify the peers
     * @hidden
     */
    public FluxkeeperClientBuilder pinnedLogin(@Nullable PinnedLogin loaded, boolean logsIn) {
        login = loaded;
        sendsLogin = logsIn;
        return this;
    }

    /**
     * Adds a credential with which the client authenticates to every peer, for ACL checks. Can be called several times.
     *
     * @param scheme {@code user} for one of the ensemble's users, {@code digest}, or {@code super} for an operator
     * @param credential {@code NAME:PASSWORD}; for {@code user} also {@code NAME:TOKEN}; for {@code super}, the content
     *     of {@code operator.token} in the peer's data directory
     */
    public FluxkeeperClientBuilder authenticate(String scheme, String credential) {
        credentials.add(new Credential(scheme, credential));
        return this;
    }

    /**
     * Like {@link #authenticate(String, String)}, but asks for the credential whenever the client connects, so that a running client survives the rotation of its token.
     *
     * @param credential may block, for example to read a file. If it fails, or takes more than a third of the {@link #connectTimeout}, the client sends its previous result
     */
    public FluxkeeperClientBuilder authenticate(String scheme, Supplier<String> credential) {
        credentials.add(new Credential(scheme, credential));
        return this;
    }

    /**
     * Connects with TLS 1.3. Each peer's certificate must include the host name or address that the client connects to.
     * If the CA file or the {@link #certificate} files are replaced, new connections use the new content.
     *
     * @param ca a PEM, PKCS#12 or JKS file with the trusted certificate authorities; null for the JVM's default trust
     *     store
     * @throws IllegalArgumentException on connecting, if a file is unusable
     */
    public FluxkeeperClientBuilder tls(@Nullable Path ca) {
        tlsEnabled = true;
        caFile = ca;
        cachedTls = null;
        return this;
    }

    /**
     * Presents a client certificate, which identifies the client for ACLs of the {@code x509} scheme. Implies TLS.
     *
     * @param certificate a PEM, PKCS#12 or JKS file with the certificate and its chain
     * @param key the file with the private key, which may be the same
     */
    public FluxkeeperClientBuilder certificate(Path certificate, Path key) {
        tlsEnabled = true;
        ownCertificate = certificate;
        ownKey = key;
        cachedTls = null;
        return this;
    }

    /**
     * Sets the name to verify in the peers' certificates when it differs from the address, for example with a tunnel.
     */
    public FluxkeeperClientBuilder tlsServerName(String name) {
        serverName = name;
        cachedTls = null;
        return this;
    }

    /**
     * Sets the passwords of the TLS files, each as text or as {@code file:PATH}; null for none.
     *
     * @param ofKey for the key store or encrypted key given to {@link #certificate}
     * @param ofCa for the trust store given to {@link #tls(Path)}
     */
    public FluxkeeperClientBuilder tlsPasswords(@Nullable String ofKey, @Nullable String ofCa) {
        keyPassword = Password.parse(ofKey);
        caPassword = Password.parse(ofCa);
        cachedTls = null;
        return this;
    }

    /**
     * Uses an existing TLS context, so that a server acting as a client can reuse its loaded certificates. Not part of
     * the API.
     *
     * @hidden
     */
    public FluxkeeperClientBuilder loadedTls(ClientTls loaded) {
        tlsEnabled = true;
        cachedTls = loaded;
        return this;
    }

    /**
     * Keeps this client with the ensemble of the other clients that have this pin. Not part of the API.
     *
     * @hidden
     */
    public FluxkeeperClientBuilder pin(EnsemblePin shared) {
        pin = shared;
        return this;
    }

    private @Nullable ClientTls tls() {
        ClientTls known = cachedTls;
        if (known == null && tlsEnabled) {
            known = ClientTls.of(new TlsFiles(ownCertificate, ownKey, caFile, keyPassword, caPassword), serverName);
            cachedTls = known;
        }
        return known;
    }

    /**
     * Connects only to the configured {@link #addresses}, for example so that a proxy is never bypassed. By default,
     * the client also discovers the peers' addresses after a membership change and tries those too.
     */
    public FluxkeeperClientBuilder givenAddressesOnly() {
        learnsPeers = false;
        return this;
    }

    /**
     * Connects without a session. The client can read and write, but cannot create ephemeral znodes. Each write is
     * applied at most once, rather than exactly once as in a session.
     */
    public FluxkeeperClientBuilder withoutSession() {
        session = false;
        return this;
    }

    /**
     * Ends the client when its session expires: its calls, watches and recipes then fail with {@link
     * SessionExpiredException}. Use it for a program that must not outlive its ephemeral znodes.
     */
    public FluxkeeperClientBuilder singleSession() {
        lasting = false;
        return this;
    }

    /**
     * Undoes {@link #singleSession}. By default, the client opens a new session after an expiry. Watches, observations
     * and caches miss nothing, and calls wait up to their {@code requestTimeout}. Only in-flight writes fail, because
     * resending them in the new session could apply them twice. The old session's ephemeral znodes are gone;
     * {@link FluxkeeperClient#sessionEvents} reports the loss.
     */
    public FluxkeeperClientBuilder lasting() {
        lasting = true;
        return this;
    }

    /**
     * Closes the client in a JVM shutdown hook (also on SIGTERM), so that its locks and leadership are released
     * immediately rather than at session expiry. The exit waits for the stages of {@link FluxkeeperClient#close}:
     * for the jobs' grace period, up to five seconds for cancelled work, and up to five seconds for the service.
     */
    public FluxkeeperClientBuilder closeOnExit() {
        closeOnExit = true;
        return this;
    }

    /**
     * Sets the time that one peer has to accept the connection and attach the session. If the peer has not accepted
     * within half a second, the next peer is tried in parallel.
     */
    public FluxkeeperClientBuilder connectTimeout(Duration timeout) {
        connectTimeout = timeout;
        return this;
    }

    /**
     * Sets the total time that a call, or the initial connection, may take, including all retries; zero for no limit.
     * This limit applies even if other options, such as {@link #connectTimeout}, would allow a longer wait.
     */
    public FluxkeeperClientBuilder requestTimeout(Duration timeout) {
        requestTimeout = timeout;
        return this;
    }

    /** Sets the bounds of the exponential backoff used after all peers have failed or a peer was too busy. */
    public FluxkeeperClientBuilder retryDelay(Duration shortest, Duration longest) {
        retryDelayMin = shortest;
        retryDelayMax = longest;
        return this;
    }

    /** Sets the keep-alive interval, and how long a connection may be silent before it is considered dead. */
    public FluxkeeperClientBuilder keepAlive(Duration interval, Duration timeout) {
        keepAlive = interval;
        keepAliveTimeout = timeout;
        return this;
    }

    /** Limits the number of queued writes. Further writes fail with {@link TooBusyException}. */
    public FluxkeeperClientBuilder pendingWritesMax(int writes) {
        pendingWritesMax = writes;
        return this;
    }

    /** Limits the number of pending reads. Further reads fail with {@link TooBusyException}. */
    public FluxkeeperClientBuilder pendingReadsMax(int reads) {
        pendingReadsMax = reads;
        return this;
    }

    /**
     * Records a Micrometer observation for each call, which becomes a trace span if the registry has a tracing handler.
     * The trace context is propagated to the peers. Requires {@code io.micrometer:micrometer-observation}.
     */
    public FluxkeeperClientBuilder observationRegistry(ObservationRegistry registry) {
        observer = new ObservedCalls(registry);
        return this;
    }

    /** Sets the codec for typed values, including those of settings, queues and tasks; JSON by default. */
    public FluxkeeperClientBuilder codec(Codec values) {
        codec = Objects.requireNonNull(values, "codec");
        return this;
    }

    /** Replaces the clock and timers, for tests. */
    FluxkeeperClientBuilder timer(Timer other) {
        timer = other;
        return this;
    }

    /** Replaces the source of randomness for peer order and backoff jitter, for tests. */
    FluxkeeperClientBuilder random(Random other) {
        random = other;
        return this;
    }

    /**
     * Connects. Cold: every subscription creates a client with its own session on one of Reactor Netty's shared event
     * loops, and emits it there once a peer has opened the session. Cancelling aborts the attempt. Fails with
     * {@link NotReachableException} after {@code requestTimeout}, or immediately if every peer rejects the connection
     * permanently. Fails with {@link BadRequestException} or {@link RefusedException} if a peer rejects the session or
     * the creation of the {@link #root(String)}.
     *
     * @throws IllegalArgumentException if an option is invalid
     */
    public Mono<FluxkeeperClient> connect() {
        ClientOptions options = options();
        Timer clock = timer;
        Random randomSource = random;
        EnsemblePin shared = pin;
        boolean closes = closeOnExit;
        RootPath top = root;
        Codec values = codec;
        boolean createsRoot = session && !top.isNone();
        return Mono.defer(() -> ClientSession.open(
                        options,
                        ClientLoop.next(clock),
                        randomSource == null ? SimulatedHost.newRandom() : randomSource,
                        shared))
                .map(opened -> new FluxkeeperClient(opened, top, values))
                .transform(opening -> createsRoot ? opening.flatMap(MissingZnodes::ensureRoot) : opening)
                .doOnNext(client -> register(client, clock, closes));
    }

    /** A client in virtual time does nothing once its simulation or its test's clock has stopped. */
    private static void register(FluxkeeperClient client, @Nullable Timer clock, boolean closesOnExit) {
        if (clock == null && !SimulatedHost.isInUse()) {
            onOpened.accept(client);
            if (closesOnExit) {
                ShutdownHookCloser.add(client);
            }
        }
    }

    /**
     * Like {@link #connect}, but blocks until connected and throws on failure. Use the result in a
     * {@code try}-with-resources statement.
     */
    public FluxkeeperConnection open() {
        return new FluxkeeperConnection(connect().blockOptional().orElseThrow());
    }

    /**
     * Returns a client immediately, for applications that must start while the service is unavailable. The client keeps
     * trying to connect until it is closed, and logs why it cannot. Until it is connected, calls wait up to their
     * {@code requestTimeout}, watches and recipes wait, and {@link FluxkeeperClient#sessionStates} emits nothing.
     * While the peers reject its credentials, calls and new watches fail with that {@link RefusedException}.
     *
     * @throws IllegalArgumentException if an option is invalid
     */
    public FluxkeeperClient start() {
        ClientSession started = ClientSession.inBackground(
                options(), ClientLoop.next(timer), random == null ? SimulatedHost.newRandom() : random, pin);
        FluxkeeperClient client = new FluxkeeperClient(started, root, codec);
        if (session && !root.isNone()) {
            MissingZnodes.createBeforeFirstWrite(client.withoutRoot(), root.top());
        }
        register(client, timer, closeOnExit);
        return client;
    }

    /**
     * Like {@link #statusOfAllPeers(Duration)}, with {@code connectTimeout} as the timeout.
     *
     * @throws IllegalArgumentException if an option is invalid
     */
    public Flux<PeerStatus> statusOfAllPeers() {
        return statusOfAllPeers(connectTimeout);
    }

    /**
     * Queries the status of every peer, like {@link FluxkeeperAdmin#statusOfAllPeers(Duration)}, but needs no
     * connected client, so it also works when no peer is reachable. Nothing is sent until the result is subscribed to.
     *
     * @param timeout for the whole call; the other timeouts do not apply
     * @throws IllegalArgumentException if an option is invalid
     */
    public Flux<PeerStatus> statusOfAllPeers(Duration timeout) {
        ClientOptions.positive("timeout", timeout);
        ClientOptions options = options();
        Timer clock = timer;
        return Flux.defer(() -> StatusRequest.queryAll(options, timeout, ClientLoop.next(clock)));
    }

    /**
     * Lists the peers behind the addresses, for tools that contact each with {@link #peer}. Not part of the API.
     *
     * @param leftOut is told of each address of a name that does not answer while another does; must not block
     * @hidden
     */
    public Flux<Address> peers(Duration timeout, Consumer<PeerStatus> leftOut) {
        ClientOptions options = options();
        Timer clock = timer;
        return Flux.defer(() -> new PeerListing(options, timeout, ClientLoop.next(clock)).addresses(leftOut));
    }

    /**
     * Adds one of the {@link #peers}. Not part of the API.
     *
     * @hidden
     */
    public FluxkeeperClientBuilder peer(Address peer) {
        addresses.add(peer);
        return this;
    }

    /**
     * Returns the current options.
     *
     * @throws IllegalArgumentException if an option is invalid
     */
    ClientOptions options() {
        PinnedLogin pinned = login != null && login.operatorToken() != null && tlsEnabled
                ? login.verifiedBy(Objects.requireNonNull(tls()))
                : login;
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
                Stream.concat(Stream.ofNullable(sendsLogin ? pinned : null).map(Credential::new), credentials.stream())
                        .toList(),
                pinned == null ? tls() : pinned.tls(),
                observer,
                learnsPeers);
    }
}
