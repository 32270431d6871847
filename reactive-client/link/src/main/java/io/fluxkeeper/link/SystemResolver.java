package io.fluxkeeper.link;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import reactor.core.scheduler.Schedulers;

/**
 * Looks up names through the operating system, as the JVM does, on threads that may block. Used on macOS, where name
 * servers can differ per domain, and where Netty would need a native library to find them.
 */
final class SystemResolver extends AddressResolverGroup<InetSocketAddress> {
    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new InetNameResolver(executor) {
            @Override
            protected void doResolve(String name, Promise<InetAddress> promise) {
                resolveAsync(promise, () -> InetAddress.getByName(name));
            }

            @Override
            protected void doResolveAll(String name, Promise<List<InetAddress>> promise) {
                resolveAsync(promise, () -> List.of(InetAddress.getAllByName(name)));
            }
        }.asAddressResolver();
    }

    private interface Lookup<T> {
        T resolve() throws UnknownHostException;
    }

    private static <T> void resolveAsync(Promise<T> promise, Lookup<T> lookup) {
        Schedulers.boundedElastic().schedule(() -> {
            try {
                promise.trySuccess(lookup.resolve());
            } catch (UnknownHostException unknown) {
                promise.tryFailure(unknown);
            }
        });
    }
}
