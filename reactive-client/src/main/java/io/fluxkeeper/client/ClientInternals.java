package io.fluxkeeper.client;

import io.fluxkeeper.client.call.RootPath;
import io.fluxkeeper.client.support.ClientAccess;
import io.fluxkeeper.client.support.RecipeChannel;
import io.fluxkeeper.client.support.Shutdown;
import io.fluxkeeper.client.support.ValueFormat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * What the recipes and the Spring Boot starter need of a client beyond its API. This class may change in any release.
 *
 * @hidden
 */
public final class ClientInternals {
    private ClientInternals() {}

    /** Returns the CAs of the ensemble's secret, as the client's peer has presented them. */
    public static List<X509Certificate> authorities(FluxkeeperClient client) {
        return client.session().authorities();
    }

    /** Returns the client's single instance of the given type, creating it on first use. Recipes keep per-client state this way. */
    public static <T> T attachment(FluxkeeperClient client, Class<T> type, Supplier<T> initial) {
        return client.session().attachment(type, initial);
    }

    /** Gives recipes their streams. */
    public static RecipeChannel.Host recipeHost(FluxkeeperClient client) {
        return client.session();
    }

    public static ClientAccess access(FluxkeeperClient client) {
        return client.session().access();
    }

    public static Shutdown shutdown(FluxkeeperClient client) {
        return client.session().shutdown();
    }

    /**
     * Runs a read that has no freshness parameter, such as an observation. If the freshness allows stale data, the read
     * may be repeated with a read-only view of the client.
     */
    public static <T> Mono<T> orStale(
            FluxkeeperClient client, Freshness freshness, Function<FluxkeeperClient, Mono<T>> read) {
        return client.session().orStale(freshness, either -> read.apply(client.readingFrom(either)));
    }

    /**
     * Returns a view for the recipe at the path. The znodes that it creates at, below or above the path inherit their parent's
     * ACL. A view that already belongs to an enclosing recipe keeps that one, since recipes are built from others.
     */
    public static FluxkeeperClient forRecipe(FluxkeeperClient client, ZnodePath path) {
        return client.forRecipe(path);
    }

    /** Makes the path in the error of a recipe's stream relative to the client's root. */
    public static Throwable relativeError(FluxkeeperClient client, Throwable failure) {
        RootPath root = client.rootPath();
        return !root.isNone() && failure instanceof RefusedException refused ? root.relativeError(refused) : failure;
    }

    /** Like {@link ZnodeHandle#as(Class)}, for values in another format. */
    public static <T> TypedZnode<T> typed(FluxkeeperClient client, ZnodePath path, ValueFormat<T> format) {
        return new TypedZnode<>(client, client.at(path.value()), format);
    }
}
