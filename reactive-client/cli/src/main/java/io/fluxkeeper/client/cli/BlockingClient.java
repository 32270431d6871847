package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.session.EnsemblePin;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A blocking wrapper around the client, which connects on first use. Not thread-safe.
 *
 * <p>The timeout covers a command from its first request to the response. It does not affect the connection's settings.
 */
final class BlockingClient implements AutoCloseable {
    /**
     * If the user's timeout is shorter than this, failed connection attempts are retried while the JVM is starting.
     * Such a short timeout may expire merely because the JVM is still loading the client's classes.
     */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

    /** How long the JVM may take to load the client's classes on a slow machine. */
    private static final Duration STARTUP_MAX = Duration.ofSeconds(10);

    /** The maximum number of addresses listed in a message. */
    private static final int LISTED_ADDRESSES_MAX = 5;

    /** If a connection attempt loads more classes than this, the JVM counts as still starting. */
    private static final int RETRY_CLASSES_MAX = 20;

    /**
     * Connecting may take up to one fifth of the timeout without shortening the wait for the response. If connecting
     * takes longer, the whole connect time is deducted from that wait.
     */
    private static final int CONNECT_TIME_DIVISOR = 5;

    /** The minimum wait for a response, even if connecting used up the timeout. */
    private static final Duration RESPONSE_WAIT_MIN = Duration.ofSeconds(1);

    /** How long to wait for the session to close. A session that is not closed in time is left to expire. */
    private static final Duration CLOSING_MAX = Duration.ofSeconds(3);

    /** How long to wait for the session to close if the last request got no response. */
    private static final Duration CLOSE_WAIT_AFTER_TIMEOUT = Duration.ofMillis(200);

    private static final long NEVER = Long.MAX_VALUE;

    /** The limit on warnings that wait to be printed, which is reached only if nothing reads the standard error. */
    private static final int WARNINGS_MAX = 16;

    private final Queue<String> warnings = new ConcurrentLinkedQueue<>();

    /** The silent addresses that the current command has warned of. */
    private final Set<String> leftOut = ConcurrentHashMap.newKeySet();

    private final Supplier<FluxkeeperClientBuilder> allPeersBuilder;

    private final Mono<FluxkeeperClient> withoutSession;
    private final Supplier<FluxkeeperClientBuilder> single;
    private final Consumer<FluxkeeperClientBuilder> tls;
    private final ZnodePath root;
    private final String addresses;
    private final Duration timeout;
    private final Console console;
    private final JvmStartupDetector whileConnecting = new JvmStartupDetector(RETRY_CLASSES_MAX);
    private final JvmStartupDetector whileSilent = new JvmStartupDetector(0);
    /** Adds all of the user's credentials to a builder. */
    private Consumer<FluxkeeperClientBuilder> addCredentials;

    private Mono<FluxkeeperClient> withSession;
    private Mono<List<PeerStatus>> statuses;
    private boolean inSession;
    private boolean unanswered;
    private boolean written;
    private boolean noticePrinted;

    /**
     * The time at which to stop waiting for a response, as measured by {@link #sinceStart}. If the value is
     * {@link #NEVER}, only the client's own request timeout applies.
     */
    private long deadlineNanos = NEVER;

    private final LongSupplier nanoTime;
    private final long startNanos;
    private @Nullable FluxkeeperClient client;

    /**
     * Creates the client without connecting.
     *
     * @param credentials the user's credentials, by scheme
     * @param tls enables TLS on a builder, if requested
     * @throws IllegalArgumentException if an address is invalid
     */
    BlockingClient(
            String[] addresses,
            Duration timeout,
            Map<String, Supplier<String>> credentials,
            Consumer<FluxkeeperClientBuilder> tls,
            Console console,
            LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.addresses = formatAddresses(addresses);
        this.timeout = timeout;
        this.console = console;
        this.tls = tls;
        this.addCredentials = builder -> credentials.forEach(builder::authenticate);
        EnsemblePin pin = new EnsemblePin(this::warnSoon);
        this.allPeersBuilder = () -> {
            FluxkeeperClientBuilder all = FluxkeeperClient.builder()
                    .addresses(addresses)
                    .requestTimeout(timeout)
                    .singleSession() // a command must not continue as if its ephemeral znodes still existed
                    .pin(pin);
            tls.accept(all);
            addCredentials.accept(all);
            return all;
        };
        this.single = () -> {
            FluxkeeperClientBuilder one =
                    FluxkeeperClient.builder().requestTimeout(timeout).connectTimeout(timeout);
            tls.accept(one);
            addCredentials.accept(one);
            return one.withoutSession();
        };
        FluxkeeperClientBuilder builder = allPeersBuilder.get();

        this.root = builder.root();

        this.withSession = builder.connect();

        this.withoutSession = builder.withoutSession().connect();
        this.statuses = builder.statusOfAllPeers(timeout).collectList();
    }

    /** Printing can block, so it must not run on the client's event loop. */
    private void warnSoon(String warning) {
        if (warnings.size() < WARNINGS_MAX) {
            warnings.add(warning);
            Schedulers.boundedElastic().schedule(this::printWarnings);
        }
    }

    private synchronized void printWarnings() {
        for (String warning = warnings.poll(); warning != null; warning = warnings.poll()) {
            console.printError("warning: " + warning);
        }
    }

    private static String formatAddresses(String... addresses) {
        String first =
                String.join(", ", List.of(addresses).subList(0, Math.min(LISTED_ADDRESSES_MAX, addresses.length)));
        int more = addresses.length - LISTED_ADDRESSES_MAX;
        return more > 0 ? first + " and " + more + " more" : first;
    }

    /** Returns the chroot that the paths of commands are relative to. */
    ZnodePath root() {
        return root;
    }

    Duration timeout() {
        return timeout;
    }

    /** Resets the timeout for a new command. */
    void begin() {
        leftOut.clear();
        deadlineNanos = NEVER;
        noticePrinted = false;
        unanswered = false;
        written = false;
    }

    /** Whether a write of the current command has succeeded. */
    boolean hasWritten() {
        return written;
    }

    /**
     * Returns a client for reads. An existing session is reused, but reads alone do not open one, because opening and
     * closing a session costs two writes.
     */
    FluxkeeperClient forReads() throws InterruptedException {
        FluxkeeperClient known = client;
        return known == null ? connect(inSession ? withSession : withoutSession) : known;
    }

    /**
     * Like {@link #forReads()}, but does not wait for a connection if stale data will do: without a quorum, no session
     * opens and no user logs in on an ordinary connection.
     */
    FluxkeeperClient forReads(Freshness freshness) throws InterruptedException {
        if (!(freshness instanceof Freshness.AllowStale) || client != null) {
            return forReads();
        }
        FluxkeeperClientBuilder builder = allPeersBuilder.get();
        FluxkeeperClient started = (inSession ? builder : builder.withoutSession()).start();
        client = started;
        return started;
    }

    /** Returns a client with a session, within which writes are applied exactly once. */
    FluxkeeperClient forWrites() throws InterruptedException {
        inSession = true;
        FluxkeeperClient known = client;
        return known == null ? connect(withSession) : known;
    }

    /** Returns a client for long-running commands. It opens a new session whenever its session expires. */
    FluxkeeperClient forLongRunningCommand(@Nullable Duration sessionTimeout) throws InterruptedException {
        FluxkeeperClientBuilder builder = allPeersBuilder.get().lasting();
        return connect((sessionTimeout == null ? builder : builder.sessionTimeout(sessionTimeout)).connect());
    }

    /** The status of every peer, reachable or not. */
    List<PeerStatus> statusOfAllPeers() throws InterruptedException {
        List<PeerStatus> all = await(statuses);
        while (all.stream().allMatch(peer -> peer.status() == null) && isStarting()) {
            all = await(statuses);
        }
        return all;
    }

    /** Returns the status of any address, with a short timeout for an unresponsive peer. */
    Mono<PeerStatus> statusOf(String address) {
        return single.get()
                .addresses(address)
                .statusOfAllPeers(timeout.compareTo(SHORT_TIMEOUT) < 0 ? timeout : SHORT_TIMEOUT)
                .reduce((first, other) -> first.status() == null && other.status() != null ? other : first);
    }

    /**
     * One peer's response.
     *
     * @param value null if the request failed, in which case {@code failure} is set
     */
    record PeerResponse<T>(
            String address, @Nullable T value, @Nullable Throwable failure) {}

    /** Sends the request to every peer concurrently, each over a separate connection. */
    <T> List<PeerResponse<T>> queryEach(Function<FluxkeeperClient, Mono<T>> request) throws InterruptedException {
        return awaitEnd(Flux.fromIterable(peers())
                .flatMapSequential(address -> query(address, request), Integer.MAX_VALUE)
                .collectList());
    }

    private List<Address> peers() throws InterruptedException {
        return awaitEnd(allPeersBuilder.get().peers(timeout, this::warnOfSilent).collectList());
    }

    private void warnOfSilent(PeerStatus silent) {
        if (leftOut.add(silent.address())) {
            warnSoon("leaving out an address that does not answer: " + StatusCommand.failure(silent));
        }
    }

    /** Sends the request to one of the peers that {@link #statusOfAllPeers} lists, subject to the command's timeout. */
    <T> PeerResponse<T> query(PeerStatus listed, Function<FluxkeeperClient, Mono<T>> request)
            throws InterruptedException {
        String address = listed.address();
        for (Address peer : peers()) {
            if (peer.toString().equals(address)) {
                return awaitEnd(query(peer, request));
            }
        }
        return new PeerResponse<>(
                address, null, new NotReachableException(addresses + " no longer leads to " + address, null));
    }

    private <T> Mono<PeerResponse<T>> query(Address peer, Function<FluxkeeperClient, Mono<T>> request) {
        String address = peer.toString();
        return Mono.usingWhen(single.get().peer(peer).connect(), request, FluxkeeperClient::close)
                .map(value -> new PeerResponse<>(address, value, null))
                .timeout(timeout.plus(RESPONSE_WAIT_MIN))
                .onErrorResume(failure -> Mono.just(new PeerResponse<>(address, null, failure)));
    }

    /** Sends a request to one of these peers without credentials, because an operator token is valid at only one peer. */
    <T> Mono<T> queryAnonymously(List<String> peerAddresses, Function<FluxkeeperClient, Mono<T>> request) {
        FluxkeeperClientBuilder builder = FluxkeeperClient.builder()
                .addresses(peerAddresses.toArray(String[]::new))
                .requestTimeout(timeout);
        tls.accept(builder);
        return Mono.usingWhen(builder.withoutSession().connect(), request, FluxkeeperClient::close);
    }

    /**
     * Switches to a new session with an additional credential. If the credential is rejected, the old session stays in
     * use.
     */
    void authenticate(String scheme, String credential) throws InterruptedException {
        FluxkeeperClientBuilder builder = allPeersBuilder.get().authenticate(scheme, credential);
        Mono<FluxkeeperClient> connecting = builder.connect();
        FluxkeeperClient connected = await(connecting);
        close();
        client = connected;
        withSession = connecting;
        statuses = builder.statusOfAllPeers(timeout).collectList();
        addCredentials = addCredentials.andThen(each -> each.authenticate(scheme, credential));
    }

    /** Makes the next command connect again, after a session has ended. */
    void forgetClient() {
        client = null;
    }

    private FluxkeeperClient connect(Mono<FluxkeeperClient> chosen) throws InterruptedException {
        while (true) {
            long connectStartNanos = sinceStart();
            try {
                FluxkeeperClient connected = await(chosen);
                client = connected;
                deductConnectTime(connectStartNanos);
                return connected;
            } catch (NotReachableException late) {
                if (!isStarting()) {
                    throw late;
                }
            }
        }
    }

    private boolean isStarting() {
        return timeout.compareTo(SHORT_TIMEOUT) < 0
                && sinceStart() < STARTUP_MAX.toNanos()
                && whileConnecting.isStarting();
    }

    /**
     * Shortens the wait for the response after a slow connect. The client gives each request the full timeout, so
     * without this deduction a command could take up to twice as long as the user allowed.
     */
    private void deductConnectTime(long connectStartNanos) {
        long now = sinceStart();
        long whole = timeout.toNanos();
        if (now - connectStartNanos > whole / CONNECT_TIME_DIVISOR) {
            deadlineNanos = Math.max(connectStartNanos + whole, now + Math.min(whole, RESPONSE_WAIT_MIN.toNanos()));
        }
    }

    /** Waits for the response to a read. */
    <T> T await(Mono<T> mono) throws InterruptedException {
        return present(awaitNullable(mono));
    }

    /** Waits for the response to a write. If none arrives, reports that the outcome is unknown. */
    <T> T awaitWrite(Mono<T> mono) throws InterruptedException {
        try {
            T result = present(awaitWithDeadline(mono));
            written = true;
            return result;
        } catch (InterruptedException interruption) {
            console.printError("interrupted: the write may or may not have been applied");
            throw interruption;
        } catch (TimeoutException late) {
            throw new OutcomeUnknownException(0, "the request timed out", null);
        }
    }

    /** Like {@link #awaitWrite}, for a write without a result. */
    void awaitDone(Mono<Void> write) throws InterruptedException {
        awaitWrite(write.thenReturn(true));
    }

    /**
     * Waits for the response to a read.
     *
     * @return null if the {@code Mono} is empty
     */
    <T> @Nullable T awaitNullable(Mono<T> mono) throws InterruptedException {
        try {
            return awaitWithDeadline(mono);
        } catch (TimeoutException late) {
            throw new NotReachableException(
                    "no peer answered within " + timeout.toMillis()
                            + " ms; 'fluxkeeper status' shows whether the peers have a quorum",
                    null);
        }
    }

    /** Waits without a timeout. */
    <T> T awaitEnd(Mono<T> mono) throws InterruptedException {
        var result = mono.toFuture();
        try {
            return present(result.get());
        } catch (ExecutionException failed) {
            throw cause(failed);
        } catch (InterruptedException interruption) {
            result.cancel(true); // otherwise the shell's long-lived client would keep running the request
            throw interruption;
        }
    }

    private static <T> T present(@Nullable T value) {
        if (value == null) {
            throw new IllegalStateException("internal error: a client call completed without a result");
        }
        return value;
    }

    /** Waits until the deadline, and prints a notice if the response is slow. */
    private <T> @Nullable T awaitWithDeadline(Mono<T> mono) throws InterruptedException, TimeoutException {
        var answer = mono.toFuture();
        long deadline = deadlineNanos;
        deadlineNanos = NEVER; // each further request of the command gets the full timeout
        long pause = console.noticeDelay().toNanos();
        while (true) {
            long left = deadline == NEVER ? NEVER : deadline - sinceStart();
            try {
                return answer.get(Math.min(left, pause), TimeUnit.NANOSECONDS);
            } catch (ExecutionException failed) {
                throw cause(failed);
            } catch (TimeoutException notYet) {
                if (left <= pause) {
                    answer.cancel(true);
                    unanswered = true;
                    throw notYet;
                }
                pause = Math.max(1, console.noticeDelay().toNanos() / 4);
                printWaitingNotice();
            } catch (InterruptedException interruption) {
                answer.cancel(true);
                throw interruption;
            }
        }
    }

    private void printWaitingNotice() {
        if (!noticePrinted && !whileSilent.isStarting()) {
            noticePrinted = true;
            console.printError("waiting for " + addresses + ", for up to " + Arguments.TimeConverter.text(timeout)
                    + " (--timeout)");
        }
    }

    private RuntimeException cause(ExecutionException failed) {
        unanswered = failed.getCause() instanceof NotReachableException
                || failed.getCause() instanceof OutcomeUnknownException;
        return failed.getCause() instanceof FluxkeeperException || failed.getCause() instanceof IllegalArgumentException
                ? (RuntimeException) failed.getCause()
                : new IllegalStateException(String.valueOf(failed.getCause()), failed);
    }

    private long sinceStart() {
        return nanoTime.getAsLong() - startNanos;
    }

    /**
     * Closes the session. This also works on an interrupted thread, because an interrupt is how a waiting command is
     * stopped.
     */
    @Override
    public void close() {
        printWarnings();
        FluxkeeperClient known = client;
        if (known == null) {
            return;
        }
        client = null;
        boolean interrupted = Thread.interrupted();
        Duration closeTimeout = unanswered ? CLOSE_WAIT_AFTER_TIMEOUT : CLOSING_MAX;
        try {
            known.close().toFuture().get(Math.min(closeTimeout.toMillis(), timeout.toMillis()), TimeUnit.MILLISECONDS);
        } catch (InterruptedException again) {
            interrupted = true;
        } catch (ExecutionException | TimeoutException unconfirmed) {
            // The close was not confirmed. The session will expire after its timeout instead.
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
