package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientOptions;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.NameLookup;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.link.HostResolver;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Lists the peers behind the given addresses, each once. Thread-safe. */
public final class PeerListing {
    /**
     * Once one IP family has answered, this is how long the other has for its first answer. A family that stays silent is
     * taken to be unreachable from this machine.
     */
    private static final Duration FAMILY_HEAD_START = Duration.ofMillis(250);

    private record Identity(@Nullable String ensemble, PeerId peer) {}

    private record Answer(Address address, PeerStatus peer) {
        @Nullable Identity identity() {
            ServerReply.Status status = peer.status();
            return status == null ? null : new Identity(status.ensemble(), status.peer());
        }

        /** A refusal is an answer too. */
        boolean isSilent() {
            return peer.failure() instanceof NotReachableException;
        }

        Answer underItsName() {
            Address name = new Address(address.host(), address.port(), address.ips(), false);
            return new Answer(name, new PeerStatus(name.toString(), peer.status(), peer.failure()));
        }
    }

    private final ClientOptions options;
    private final Duration timeout;
    private final ClientLoop loop;
    private final long sinceNanos;

    /** @param timeout for the whole listing, from now on */
    public PeerListing(ClientOptions options, Duration timeout, ClientLoop loop) {
        this.options = options;
        this.timeout = timeout;
        this.loop = loop;
        this.sinceNanos = loop.nanos();
    }

    /**
     * Emits an address for each peer. Contacts peers only if a name has several addresses. Those that
     * stay silent are left out, since they need not be peers at all.
     *
     * @param leftOut is told of each such address; runs on an event loop
     */
    public Flux<Address> addresses(Consumer<PeerStatus> leftOut) {
        return Flux.fromIterable(options.addresses())
                .flatMapSequential(
                        given -> NameLookup.ipsOf(given, loop, timeout)
                                .flatMapMany(ips -> given.peersAt(ips).size() > 1
                                        ? merged(given, ips).flatMapIterable(answers -> withoutSilent(answers, leftOut))
                                        : Flux.fromIterable(given.peersAt(ips))),
                        Integer.MAX_VALUE);
    }

    private static List<Address> withoutSilent(List<Answer> answers, Consumer<PeerStatus> leftOut) {
        boolean allSilent = answers.stream().allMatch(Answer::isSilent);
        List<Address> kept = new ArrayList<>();
        for (Answer answer : answers) {
            if (allSilent || !answer.isSilent()) {
                kept.add(answer.address());
            } else {
                leftOut.accept(answer.peer());
            }
        }
        return kept;
    }

    /** Queries all peers in parallel, and emits the results in order. */
    Flux<PeerStatus> statuses() {
        return Flux.fromIterable(options.addresses())
                .flatMapSequential(
                        given -> NameLookup.ipsOf(given, loop, timeout)
                                .flatMapMany(ips -> given.peersAt(ips).size() > 1
                                        ? merged(given, ips).flatMapMany(Flux::fromIterable)
                                        : query(given.peersAt(ips).get(0)).flux()),
                        Integer.MAX_VALUE)
                .map(Answer::peer);
    }

    private Mono<Answer> query(Address address) {
        long lookupNanos = HostResolver.isLiteral(address.host()) ? 0 : loop.nanos() - sinceNanos;
        Duration left = Duration.ofNanos(Math.max(1, timeout.toNanos() - lookupNanos));
        return StatusRequest.query(options, left, loop, address).map(peer -> new Answer(address, peer));
    }

    /**
     * Asks all addresses of a name, because only the peers can tell which of them belong together. Once one has answered, the others
     * of its family have the connect timeout to do so.
     */
    private Mono<List<Answer>> merged(Address name, List<InetAddress> ips) {
        Family first = new Family();
        Family second = new Family();
        return Mono.zip(
                        first.query(name, Address.ofFamily(ips, true), second),
                        second.query(name, Address.ofFamily(ips, false), first))
                .map(both -> merge(both.getT1(), both.getT2()))
                .map(peers -> peers.size() == 1 ? List.of(peers.get(0).underItsName()) : peers);
    }

    /** The queries to the addresses of one IP family. */
    private final class Family {
        private final Sinks.Empty<Void> answered = Sinks.empty();

        /** Emits the results in order, or none if the family stays silent while the other answers. */
        Mono<List<Answer>> query(Address name, List<InetAddress> ips, Family other) {
            Mono<List<Answer>> silence =
                    other.afterFirstAnswer(FAMILY_HEAD_START, List.<Answer>of()).takeUntilOther(answered.asMono());
            Mono<List<Answer>> results = Flux.fromIterable(ips)
                    .flatMapSequential(
                            ip -> ask(new Address(name.host(), name.port(), List.of(ip), true)), Integer.MAX_VALUE)
                    .collectList();
            return Mono.firstWithValue(results, silence);
        }

        private Mono<Answer> ask(Address address) {
            Mono<Answer> result = PeerListing.this.query(address).doOnNext(answer -> {
                if (answer.peer().status() != null) {
                    answered.tryEmitEmpty();
                }
            });
            PeerStatus late = new PeerStatus(
                    address.toString(), null, new NotReachableException(address + " did not answer in time", null));
            return Mono.firstWithValue(result, afterFirstAnswer(options.connectTimeout(), new Answer(address, late)));
        }

        private <T> Mono<T> afterFirstAnswer(Duration delay, T value) {
            return answered.asMono()
                    .then(Mono.<T>create(sink -> sink.onDispose(loop.after(delay, () -> sink.success(value)))));
        }
    }

    /** Takes the family in which more peers answer, and adds the peers that answer only in the other. Lists no peer twice. */
    private static List<Answer> merge(List<Answer> first, List<Answer> second) {
        boolean swap = peersIn(second) > peersIn(first);
        List<Answer> merged = new ArrayList<>();
        Set<Identity> listed = new HashSet<>();
        for (Answer answer : swap ? second : first) {
            Identity identity = answer.identity();
            if (identity == null || listed.add(identity)) {
                merged.add(answer);
            }
        }
        for (Answer answer : swap ? first : second) {
            Identity identity = answer.identity();
            if (identity != null && listed.add(identity)) {
                merged.add(answer);
            }
        }
        return merged;
    }

    private static long peersIn(List<Answer> answers) {
        return answers.stream()
                .map(Answer::identity)
                .filter(Objects::nonNull)
                .distinct()
                .count();
    }
}
