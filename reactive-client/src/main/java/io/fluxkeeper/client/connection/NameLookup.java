package io.fluxkeeper.client.connection;

import io.fluxkeeper.link.HostResolver;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/** Keeps a client's {@link Addresses} up to date with what its host names resolve to. Confined to the client's event loop. */
public final class NameLookup {
    /** How long a slow lookup delays the use of the peers that are known without it. */
    static final Duration HEAD_START = Duration.ofMillis(250);

    private final ClientLoop loop;
    private final Addresses addresses;
    private final List<Address> names;
    private final Duration timeout;
    private final Set<Address> inFlight = new HashSet<>();

    /** Whether any peer can be dialled without waiting for a lookup. */
    private boolean anyKnown;

    /** @param timeout for one lookup */
    public NameLookup(ClientLoop loop, List<Address> given, Addresses addresses, Duration timeout) {
        this.loop = loop;
        this.addresses = addresses;
        this.names = given.stream().filter(NameLookup::isName).toList();
        this.timeout = timeout;
        this.anyKnown = names.size() < given.size();
    }

    private static boolean isName(Address address) {
        return address.ips().isEmpty() && !HostResolver.isLiteral(address.host());
    }

    /**
     * Emits the IP addresses of a host name, on any thread. Emits an empty list for an IP address, and if the lookup fails:
     * the attempt to connect then repeats the lookup and reports its error.
     */
    public static Mono<List<InetAddress>> ipsOf(Address given, ClientLoop loop, Duration timeout) {
        if (!isName(given)) {
            return Mono.just(List.of());
        }
        return Mono.create(sink -> sink.onDispose(Disposables.composite(
                loop.after(timeout, () -> sink.success(List.of())),
                loop.ipsOf(given).subscribe(sink::success, unknown -> sink.success(List.of())))));
    }

    /**
     * Looks up the names again, and then runs the task; within this call if there is nothing to wait for.
     *
     * @param handle is given the means to cancel the task, before the task can run
     */
    public void refresh(Disposable.Swap handle, Runnable then) {
        Refresh refresh = new Refresh(then);
        handle.update(refresh.headStart);
        for (Address name : names) {
            if (inFlight.add(name)) {
                refresh.awaited++;
                ipsOf(name, loop, timeout)
                        .subscribe(ips -> loop.execute(() -> {
                            inFlight.remove(name);
                            anyKnown |= !ips.isEmpty();
                            addresses.resolved(name, name.peersAt(ips));
                            refresh.awaited--;
                            refresh.check();
                        }));
            }
        }
        refresh.check();
    }

    private final class Refresh {
        private final Runnable then;
        private final Disposable.Swap headStart = Disposables.swap();
        private int awaited;

        Refresh(Runnable then) {
            this.then = then;
        }

        void check() {
            if (awaited == 0) {
                finish();
            } else if (anyKnown && headStart.get() == null) {
                headStart.update(loop.after(HEAD_START, this::finish));
            }
        }

        private void finish() {
            if (!headStart.isDisposed()) {
                headStart.dispose();
                then.run();
            }
        }
    }
}
