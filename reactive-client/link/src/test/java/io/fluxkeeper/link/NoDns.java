package io.fluxkeeper.link;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;

/** A resolver that fails every lookup, so that no test queries a real DNS server. */
final class NoDns extends AddressResolverGroup<InetSocketAddress> {
    private final Consumer<Promise<?>> fail;

    NoDns() {
        this(promise -> promise.setFailure(new IllegalStateException("no DNS here")));
    }

    NoDns(Consumer<Promise<?>> fail) {
        this.fail = fail;
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new InetNameResolver(executor) {
            @Override
            protected void doResolve(String name, Promise<InetAddress> promise) {
                fail.accept(promise);
            }

            @Override
            protected void doResolveAll(String name, Promise<List<InetAddress>> promise) {
                fail.accept(promise);
            }
        }.asAddressResolver();
    }
}
