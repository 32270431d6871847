package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.support.RecipeChannel;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** A contender or consumer that the service manages: creates it exactly once, and can remove it at any moment. Thread-safe. */
public final class ServiceStream {
    /** The listener also receives a failure of the write, through {@code onEnd}. */
    public interface Owner extends RecipeChannel.Listener {
        /** The write has timed out, and its outcome is being recovered. */
        default void onDelayed(Throwable failure) {}
    }

    private final FluxkeeperClient session;
    private final Owner owner;
    private final RecipeChannel channel;

    /** Completes with null if nothing was created. */
    private final CompletableFuture<@Nullable Zxid> token = new CompletableFuture<>();

    private volatile boolean removed;

    public ServiceStream(LeaseTimer lease, Owner owner) {
        this.session = lease.client();
        this.owner = owner;
        this.channel = ClientInternals.recipeHost(session).newChannel(lease.session(), owner);
    }

    /**
     * @param directory the parent of a znode that the write creates
     * @param data that znode's unique data
     */
    public void start(ZnodePath directory, byte[] data, Context context) {
        channel.start()
                .onErrorResume(OutcomeUnknownException.class, unknown -> recover(directory, data, unknown))
                .subscribe(token::complete, this::notCreated, null, context);
    }

    private Mono<Zxid> recover(ZnodePath directory, byte[] data, OutcomeUnknownException unknown) {
        owner.onDelayed(unknown);
        return OwnZnodes.find(session, directory, data)
                .switchIfEmpty(Mono.error(unknown))
                .doOnNext(channel::resume);
    }

    private void notCreated(Throwable failure) {
        token.complete(null);
        channel.close();
        if (!removed) {
            owner.onEnd(failure);
        }
    }

    public void request(int claims) {
        channel.request(claims);
    }

    /** Ends the stream, and applies the removal as soon as the token is known. Subscribe once, and do not cancel. */
    public Mono<Void> remove(Function<Zxid, List<Operation>> removal) {
        removed = true;
        channel.close();
        return Mono.fromFuture(token)
                .flatMap(created -> OwnZnodes.remove(session.raw().multi(removal.apply(created))));
    }
}
