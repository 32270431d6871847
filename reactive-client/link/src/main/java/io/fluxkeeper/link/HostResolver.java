package io.fluxkeeper.link;

import io.netty.channel.EventLoop;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.internal.PlatformDependent;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.resources.LoopResources;
import reactor.netty.transport.NameResolverProvider;

/**
 * Resolves a host name for every connection: first in the current hosts file, then through DNS, whose answers are
 * cached for their TTL. On macOS, {@link SystemResolver} replaces the DNS step.
 */
public final class HostResolver implements AutoCloseable {
    /** Maximum number of addresses used per name, which bounds the parallel connection attempts. */
    static final int ADDRESSES_MAX = 8;

    /** Maximum number of addresses used per name of several peers: one of each IP family for 255 peers. */
    private static final int ALL_ADDRESSES_MAX = 510;

    private final HostsFile hosts;
    private final AddressResolverGroup<InetSocketAddress> dns;
    /** Returns the domains in which to search for a name that {@link #dns} does not find. May block. */
    private final Callable<List<String>> searchList;

    HostResolver(HostsFile hosts, AddressResolverGroup<InetSocketAddress> dns, Callable<List<String>> searchList) {
        this.hosts = hosts;
        this.dns = dns;
        this.searchList = searchList;
    }

    /**
     * Creates a resolver.
     *
     * @param loops the event loops that run the DNS queries; call {@link #close} before disposing of them
     */
    public static HostResolver of(HostsFile hosts, LoopResources loops) {
        if (PlatformDependent.isOsx()) {
            return with(hosts, new SystemResolver());
        }
        // Disable Netty's own hosts file lookup, because Netty caches the file and would return stale entries.
        // addressesOf() reads the current file before it queries DNS.
        return new HostResolver(
                hosts,
                NameResolverProvider.builder()
                        .hostsFileEntriesResolver((name, types) -> null)
                        .build()
                        .newNameResolverGroup(loops, LoopResources.DEFAULT_NATIVE),
                SearchList::skippedByNetty);
    }

    static HostResolver with(HostsFile hosts, AddressResolverGroup<InetSocketAddress> dns) {
        return new HostResolver(hosts, dns, List::of);
    }

    /**
     * Resolves the host to at least one address, in the order in which to try them.
     *
     * @param host a resolved address, a host name or an IP literal
     * @param loop runs the DNS query
     */
    public Mono<List<InetSocketAddress>> addressesOf(InetSocketAddress host, EventLoop loop) {
        return allAddressesOf(host, loop).map(all -> all.subList(0, Math.min(ADDRESSES_MAX, all.size())));
    }

    /** Like {@link #addressesOf}, for a name that may stand for a whole ensemble. */
    public Mono<List<InetSocketAddress>> allAddressesOf(InetSocketAddress host, EventLoop loop) {
        if (!host.isUnresolved()) {
            return Mono.just(List.of(host));
        }
        String name = host.getHostString();
        if (isLiteral(name)) {
            return Mono.fromCallable(() -> List.of(new InetSocketAddress(InetAddress.getByName(name), host.getPort())));
        }
        return Mono.fromCallable(() -> hosts.addressesOf(name))
                .subscribeOn(Schedulers.boundedElastic())
                .flatMap(known -> known.isEmpty() ? searchDns(host, loop) : Mono.just(withPort(known, host.getPort())))
                .map(HostResolver::interleaveFamilies);
    }

    /** Whether the host is an IP address, which needs no lookup. */
    public static boolean isLiteral(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** Resolves the name as it is, or else in the first search domain that has it. */
    private Mono<List<InetSocketAddress>> searchDns(InetSocketAddress host, EventLoop loop) {
        String name = host.getHostString();
        return queryDns(host, loop)
                .onErrorResume(
                        failure -> isDenial(failure) && !name.endsWith("."),
                        denial -> Mono.fromCallable(searchList)
                                .subscribeOn(Schedulers.boundedElastic())
                                .flatMapIterable(domains -> domains)
                                .concatMap(
                                        domain -> queryDns(
                                                        InetSocketAddress.createUnresolved(
                                                                name + "." + domain, host.getPort()),
                                                        loop)
                                                .onErrorComplete(HostResolver::isDenial),
                                        0)
                                .next()
                                .switchIfEmpty(Mono.error(denial)));
    }

    /** Whether a name server has answered. After a timeout, a later domain could yield another host of that name. */
    private static boolean isDenial(Throwable failure) {
        return !DnsNameResolver.isTransportOrTimeoutError(failure.getCause());
    }

    /**
     * Resolves the host through DNS. If the subscriber cancels, the query is left to finish or time out, because
     * cancelling Netty's future would not stop the query and would log a stack trace.
     *
     * <p>The sink receives the completed future as a value even if the query failed. Reactor would log an error signal
     * that arrived after a cancellation.
     */
    Mono<List<InetSocketAddress>> queryDns(InetSocketAddress host, EventLoop loop) {
        return Mono.<Future<List<InetSocketAddress>>>create(sink -> {
                    Future<List<InetSocketAddress>> answer =
                            dns.getResolver(loop).resolveAll(host);
                    answer.addListener(done -> sink.success(answer));
                })
                .flatMap(answer -> answer.isSuccess()
                        ? Mono.just(answer.getNow())
                        : Mono.error(unknown(host.getHostString(), answer.cause())));
    }

    /**
     * Wraps a lookup failure in an exception whose message is just the host name. The DNS resolver's own message lists
     * the queries it sent, which does not help the user.
     */
    private static UnknownHostException unknown(String name, @Nullable Throwable cause) {
        UnknownHostException unknown = new UnknownHostException(name);
        unknown.initCause(cause);
        return unknown;
    }

    private static List<InetSocketAddress> withPort(List<InetAddress> addresses, int port) {
        return addresses.stream()
                .map(address -> new InetSocketAddress(address, port))
                .toList();
    }

    /**
     * Orders the addresses so that IPv4 and IPv6 alternate. If one of the two protocols is unreachable, the next
     * attempt then uses the other (RFC 8305, section 4).
     */
    static List<InetSocketAddress> interleaveFamilies(List<InetSocketAddress> addresses) {
        boolean sixFirst = isIpv6(addresses.get(0));
        List<InetSocketAddress> first =
                addresses.stream().filter(each -> isIpv6(each) == sixFirst).toList();
        List<InetSocketAddress> second =
                addresses.stream().filter(each -> isIpv6(each) != sixFirst).toList();
        List<InetSocketAddress> interleaved = new ArrayList<>();
        for (int i = 0; i < Math.max(first.size(), second.size()); i++) {
            first.stream().skip(i).limit(1).forEach(interleaved::add);
            second.stream().skip(i).limit(1).forEach(interleaved::add);
        }
        return interleaved.subList(0, Math.min(ALL_ADDRESSES_MAX, interleaved.size()));
    }

    private static boolean isIpv6(InetSocketAddress address) {
        return address.getAddress() instanceof Inet6Address;
    }

    /** Closes the DNS resolver. */
    @Override
    public void close() {
        dns.close();
    }
}
