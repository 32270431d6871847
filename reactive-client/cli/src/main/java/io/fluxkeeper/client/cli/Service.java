package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The client of a command, connected on first use. Its methods block, since a command line has nothing else to do. For
 * one thread.
 *
 * <p>The timeout covers a command from its first request to the answer. The settings of the connection do not depend on
 * it.
 */
final class Service implements AutoCloseable {
    /** A shorter timeout may run out while this process is still loading the classes it needs to connect. */
    private static final Duration SHORT = Duration.ofSeconds(3);

    /** How long loading those classes may take on a slow machine. */
    private static final Duration STARTUP_MAX = Duration.ofSeconds(10);

    /** How many addresses a message names. */
    private static final int NAMED_MAX = 5;

    /** Classes that another attempt to connect may still load. */
    private static final int STRAGGLERS = 20;

    /** If connecting takes more than this fraction of the timeout, the answer has only the rest. */
    private static final int FREE_PART = 5;

    /** A peer reached at the last moment still has this long to answer. */
    private static final Duration ANSWER_MIN = Duration.ofSeconds(1);

    /** Time to close a session; after that it expires. */
    private static final Duration CLOSING_MAX = Duration.ofSeconds(3);

    /** The same if the service has just let the timeout pass. */
    private static final Duration CLOSING_AFTER_SILENCE = Duration.ofMillis(200);

    private static final long NEVER = Long.MAX_VALUE;

    private final Supplier<FluxkeeperClientBuilder> atAll;
    private final Mono<FluxkeeperClient> lasting;
    private final Mono<FluxkeeperClient> withoutSession;
    private final Function<List<String>, Mono<List<PeerStatus>>> statusesAt;
    private final Supplier<FluxkeeperClientBuilder> single;
    private final List<String> each;
    private final ZnodePath root;
    private final String addresses;
    private final Duration timeout;
    private final Console console;
    private final Startup whileConnecting = new Startup(STRAGGLERS);
    private final Startup whileSilent = new Startup(0);
    /** Gives a builder all that the user has proved. */
    private Consumer<FluxkeeperClientBuilder> proved;

    private Mono<FluxkeeperClient> withSession;
    private Mono<List<PeerStatus>> statuses;
    private boolean inSession;
    private boolean unanswered;
    private boolean told;

    /** When to stop waiting for the answer, in {@link #sinceStart}; {@link #NEVER} to leave that to the client. */
    private long deadlineNanos = NEVER;

    private final long startNanos = System.nanoTime();
    private @Nullable FluxkeeperClient client;

    /**
     * Does not connect yet.
     *
     * @param proofs who the user is, by scheme
     * @param tls switches it on where it is wanted
     * @throws IllegalArgumentException that says what is wrong with the addresses
     */
    Service(
            String[] addresses,
            Duration timeout,
            Map<String, String> proofs,
            Consumer<FluxkeeperClientBuilder> tls,
            Console console) {
        this.addresses = named(addresses);
        this.timeout = timeout;
        this.console = console;
        this.proved = builder -> proofs.forEach(builder::authenticate);
        this.atAll = () -> {
            FluxkeeperClientBuilder all =
                    FluxkeeperClient.builder().addresses(addresses).requestTimeout(timeout);
            tls.accept(all);
            proved.accept(all);
            return all;
        };
        this.each =
                Stream.of(addresses).map(address -> address.split("/", 2)[0]).toList();
        this.single = () -> {
            FluxkeeperClientBuilder one =
                    FluxkeeperClient.builder().requestTimeout(timeout).connectTimeout(timeout);
            tls.accept(one);
            proved.accept(one);
            return one.withoutSession();
        };
        FluxkeeperClientBuilder builder = atAll.get();
        FluxkeeperClientBuilder forGood = FluxkeeperClient.builder()
                .addresses(addresses)
                .requestTimeout(timeout)
                .lasting();
        this.root = builder.root();
        tls.accept(forGood);
        proofs.forEach(forGood::authenticate);
        this.withSession = builder.connect();
        this.lasting = Mono.defer(forGood::connect); // few commands need it, and with TLS it reads files
        this.withoutSession = builder.withoutSession().connect();
        this.statuses = builder.statusOfAllPeers(timeout).collectList();
        this.statusesAt = places -> {
            FluxkeeperClientBuilder others = FluxkeeperClient.builder().addresses(places.toArray(String[]::new));
            tls.accept(others);
            proved.accept(others);
            return others.statusOfAllPeers(timeout.compareTo(SHORT) < 0 ? timeout : SHORT)
                    .collectList();
        };
    }

    private static String named(String... addresses) {
        String first = String.join(", ", List.of(addresses).subList(0, Math.min(NAMED_MAX, addresses.length)));
        int more = addresses.length - NAMED_MAX;
        return more > 0 ? first + " and " + more + " more" : first;
    }

    /** What the paths of commands are relative to. */
    ZnodePath root() {
        return root;
    }

    Duration timeout() {
        return timeout;
    }

    /** Starts the clock for a command. */
    void begin() {
        deadlineNanos = NEVER;
        told = false;
        unanswered = false;
    }

    /** A client for reads. It opens no session, which would take two writes, but uses one that is open. */
    FluxkeeperClient forReads() throws InterruptedException {
        FluxkeeperClient known = client;
        return known == null ? connect(inSession ? withSession : withoutSession) : known;
    }

    /** A client with a session, which applies its writes exactly once as long as it lives. */
    FluxkeeperClient forWrites() throws InterruptedException {
        inSession = true;
        FluxkeeperClient known = client;
        return known == null ? connect(withSession) : known;
    }

    /** A client that outlives its sessions, for a command that takes any time. */
    FluxkeeperClient forHolding() throws InterruptedException {
        return connect(lasting);
    }

    /** The status of every address, reachable or not. */
    List<PeerStatus> statusOfAllPeers() throws InterruptedException {
        List<PeerStatus> all = await(statuses);
        while (all.stream().allMatch(peer -> peer.status() == null) && isStarting()) {
            all = await(statuses);
        }
        return all;
    }

    /** Likewise, of other places; a peer that says nothing for a while is not waited for. */
    List<PeerStatus> statusOf(List<String> places) throws InterruptedException {
        return await(statusesAt.apply(places));
    }

    /** What a peer has answered. @param value null if it did not, and then there is a failure */
    record Answer<T>(
            String address, @Nullable T value, @Nullable Throwable failure) {}

    /** Asks every address by itself, all at the same time. */
    <T> List<Answer<T>> askEach(Function<FluxkeeperClient, Mono<T>> question) throws InterruptedException {
        return awaitEnd(Flux.fromIterable(each)
                .flatMapSequential(address -> ask(address, question), Integer.MAX_VALUE)
                .collectList());
    }

    /** Asks the peer at that address, within the timeout. */
    <T> Mono<Answer<T>> ask(String address, Function<FluxkeeperClient, Mono<T>> question) {
        return Mono.usingWhen(single.get().addresses(address).connect(), question, FluxkeeperClient::close)
                .map(value -> new Answer<>(address, value, null))
                .timeout(timeout.plus(ANSWER_MIN))
                .onErrorResume(failure -> Mono.just(new Answer<>(address, null, failure)));
    }

    /** Goes on in a new session, with one more proof. If that is refused, everything stays as it was. */
    void authenticate(String scheme, String proof) throws InterruptedException {
        FluxkeeperClientBuilder builder = atAll.get().authenticate(scheme, proof);
        Mono<FluxkeeperClient> connecting = builder.connect();
        FluxkeeperClient connected = await(connecting);
        close();
        client = connected;
        withSession = connecting;
        statuses = builder.statusOfAllPeers(timeout).collectList();
        proved = proved.andThen(each -> each.authenticate(scheme, proof));
    }

    /** Makes the next command connect again, after a session has ended. */
    void forgetClient() {
        client = null;
    }

    private FluxkeeperClient connect(Mono<FluxkeeperClient> chosen) throws InterruptedException {
        while (true) {
            long begun = sinceStart();
            try {
                FluxkeeperClient connected = await(chosen);
                client = connected;
                limitAnswer(begun);
                return connected;
            } catch (NotReachableException late) {
                if (!isStarting()) {
                    throw late;
                }
            }
        }
    }

    private boolean isStarting() {
        return timeout.compareTo(SHORT) < 0 && sinceStart() < STARTUP_MAX.toNanos() && whileConnecting.goesOn();
    }

    /** The client gives each request the whole timeout, so time spent connecting has to be taken off here. */
    private void limitAnswer(long begun) {
        long now = sinceStart();
        long whole = timeout.toNanos();
        if (now - begun > whole / FREE_PART) {
            deadlineNanos = Math.max(begun + whole, now + Math.min(whole, ANSWER_MIN.toNanos()));
        }
    }

    /** Waits for the answer to a read. */
    <T> T await(Mono<T> mono) throws InterruptedException {
        return present(awaitPossibly(mono));
    }

    /** Waits for the answer to a write. Without one, the write may have been applied, and the user is told so. */
    <T> T awaitWrite(Mono<T> mono) throws InterruptedException {
        try {
            return present(inTime(mono));
        } catch (InterruptedException givenUp) {
            console.complain("interrupted: the write may or may not have been applied");
            throw givenUp;
        } catch (TimeoutException late) {
            throw new OutcomeUnknownException(0, "it was not answered in time", null);
        }
    }

    /** As {@link #awaitWrite}, of a write that answers nothing. */
    void awaitDone(Mono<Void> write) throws InterruptedException {
        awaitWrite(write.thenReturn(true));
    }

    /** Waits for the answer to a read. @return null if it is empty */
    <T> @Nullable T awaitPossibly(Mono<T> mono) throws InterruptedException {
        try {
            return inTime(mono);
        } catch (TimeoutException late) {
            throw new NotReachableException("no peer answered within " + timeout.toMillis() + " ms", null);
        }
    }

    /** Waits without a limit. */
    <T> T awaitEnd(Mono<T> mono) throws InterruptedException {
        try {
            return present(mono.toFuture().get());
        } catch (ExecutionException failed) {
            throw cause(failed);
        }
    }

    private static <T> T present(@Nullable T value) {
        if (value == null) {
            throw new IllegalStateException("the client answered nothing");
        }
        return value;
    }

    /** Waits, and after a while tells the user what for. */
    private <T> @Nullable T inTime(Mono<T> mono) throws InterruptedException, TimeoutException {
        var answer = mono.toFuture();
        long pause = console.silence().toNanos();
        while (true) {
            long left = deadlineNanos == NEVER ? NEVER : deadlineNanos - sinceStart();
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
                pause = Math.max(1, console.silence().toNanos() / 4);
                sayWhatFor();
            } catch (InterruptedException givenUp) {
                answer.cancel(true);
                throw givenUp;
            }
        }
    }

    private void sayWhatFor() {
        if (!told && !whileSilent.goesOn()) {
            told = true;
            console.complain("waiting for " + addresses + ", for up to " + Arguments.TimeConverter.text(timeout)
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
        return System.nanoTime() - startNanos;
    }

    /** Closes the session, even if the thread was interrupted, which is how a waiting command is ended. */
    @Override
    public void close() {
        FluxkeeperClient known = client;
        if (known == null) {
            return;
        }
        client = null;
        boolean interrupted = Thread.interrupted();
        Duration patience = unanswered ? CLOSING_AFTER_SILENCE : CLOSING_MAX;
        try {
            known.close().toFuture().get(Math.min(patience.toMillis(), timeout.toMillis()), TimeUnit.MILLISECONDS);
        } catch (InterruptedException again) {
            interrupted = true;
        } catch (ExecutionException | TimeoutException unconfirmed) {
            // The session will expire.
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
