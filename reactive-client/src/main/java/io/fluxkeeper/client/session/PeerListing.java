package io.fluxkeeper.client.session;

import io.fluxkeeper.client.ClientOptions;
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
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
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

    private record Answer(Address address, PeerStatus peer) {}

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

    /** Emits an address for each peer. Contacts peers only if a name has several, and addresses of both IP families. */
    public Flux<Address> addresses() {
        return Flux.fromIterable(options.addresses())
                .flatMapSequential(
                        given -> NameLookup.ipsOf(given, loop, timeout)
                                .flatMapMany(ips -> needsMerging(given, ips)
                                        ? merged(given, ips).map(Answer::address)
                                        : Flux.fromIterable(given.peersAt(ips))),
                        Integer.MAX_VALUE);
    }

    /** Queries all peers in parallel, and emits the results in order. */
    Flux<PeerStatus> statuses() {
        return Flux.fromIterable(options.addresses())
                .flatMapSequential(
                        given -> NameLookup.ipsOf(given, loop, timeout)
                                .flatMapMany(ips -> needsMerging(given, ips)
                                        ? merged(given, ips)
                                        : Flux.fromIterable(given.peersAt(ips))
                                                .flatMapSequential(this::query, Integer.MAX_VALUE)),
                        Integer.MAX_VALUE)
                .map(Answer::peer);
    }

    /** Only the peers can tell which IPv4 and IPv6 addresses belong together. */
    private static boolean needsMerging(Address given, List<InetAddress> ips) {
        return given.peersAt(ips).size() > 1 && !Address.ofFamily(ips, false).isEmpty();
    }

    private Mono<Answer> query(Address address) {
        long lookupNanos = HostResolver.isLiteral(address.host()) ? 0 : loop.nanos() - sinceNanos;
        Duration left = Duration.ofNanos(Math.max(1, timeout.toNanos() - lookupNanos));
        return StatusRequest.query(options, left, loop, address).map(peer -> new Answer(address, peer));
    }

    private Flux<Answer> merged(Address name, List<InetAddress> ips) {
        Family first = new Family();
        Family second = new Family();
        return Mono.zip(
                        first.query(name, Address.ofFamily(ips, true), second),
                        second.query(name, Address.ofFamily(ips, false), first))
                .flatMapIterable(both -> merge(both.getT1(), both.getT2()));
    }

    /** The queries to the addresses of one IP family. */
    private final class Family {
        private final Sinks.Empty<Void> answered = Sinks.empty();

        /** Emits the results in order, or none if the family stays silent while the other answers. */
        Mono<List<Answer>> query(Address name, List<InetAddress> ips, Family other) {
            Mono<List<Answer>> silence = other.answered
                    .asMono()
                    .then(Mono.<List<Answer>>create(
                            sink -> sink.onDispose(loop.after(FAMILY_HEAD_START, () -> sink.success(List.of())))))
                    .takeUntilOther(answered.asMono());
            Mono<List<Answer>> results = Flux.fromIterable(ips)
                    .flatMapSequential(
                            ip -> PeerListing.this
                                    .query(new Address(name.host(), name.port(), List.of(ip), true))
                                    .doOnNext(answer -> {
                                        if (answer.peer().status() != null) {
                                            answered.tryEmitEmpty();
                                        }
                                    }),
                            Integer.MAX_VALUE)
                    .collectList();
            return Mono.firstWithValue(results, silence);
        }
    }

    /** Takes the family in which more peers answer, and adds the peers that answer only in the other. */
    private static List<Answer> merge(List<Answer> first, List<Answer> second) {
        boolean swap = peersIn(second).size() > peersIn(first).size();
        List<Answer> merged = new ArrayList<>(swap ? second : first);
        Set<PeerId> listed = peersIn(merged);
        for (Answer answer : swap ? first : second) {
            ServerReply.Status status = answer.peer().status();
            if (status != null && !listed.contains(status.peer())) {
                merged.add(answer);
            }
        }
        return merged;
    }

    private static Set<PeerId> peersIn(List<Answer> answers) {
        return answers.stream()
                .map(answer -> answer.peer().status())
                .filter(Objects::nonNull)
                .map(ServerReply.Status::peer)
                .collect(Collectors.toSet());
    }
}
