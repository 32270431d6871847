package io.fluxkeeper.client;

import io.fluxkeeper.client.call.EnsembleFeatures;
import io.fluxkeeper.client.call.RecipeWrites;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Sets a znode's data, or creates the znode and its parents, in one transaction. Below semantics version 7, that is a conditional transaction, which falls back to separate
 * writes if the ensemble is too old for conditions, if the znode is writable but not readable, or if the data is too
 * large to send once per branch.
 */
final class Upsert {
    /** Maximum number of retries when separate writes race with other clients that create and delete the znode. */
    private static final int RACES_MAX = 10;

    /** The largest data that is sent, and logged, once per branch. */
    private static final int CONDITIONAL_BYTES_MAX = 256 << 10;

    /** Requests up to this size fit the lowest request limit that a peer can have, so they count as equally large. */
    private static final int SMALL_BYTES = 512;

    /** The {@code put} operation does not apply to the system znodes. */
    private static final ZnodePath SYSTEM = ZnodePath.of("/zookeeper");

    private static final Pattern BRANCH = Pattern.compile("^(then|otherwise)\\[0]: ");

    /** What a client has learned from its earlier puts. Confined to the client's event loop. */
    private static final class Accepted {
        /** The size of the largest conditional put that succeeded since the last fallback. */
        long bytes;

        /** Whether the ensemble has accepted the {@code put} operation. */
        boolean operation;
    }

    private final FluxkeeperClient client;
    private final ZnodePath path;
    private final byte @Nullable [] data;
    private final CreateSpec creation;

    /** @param client a client without a root */
    Upsert(FluxkeeperClient client, ZnodePath path, byte @Nullable [] data) {
        this.client = client;
        this.path = path;
        this.data = data;
        this.creation = CreateSpec.of(path.value()).data(data);
    }

    /** @param recipe null outside a recipe. A recipe cannot use the {@code put} operation, which creates open znodes */
    Mono<Stat> run(ClientSession session, @Nullable RecipeWrites recipe) {
        if (path.isRoot()) {
            return set();
        }
        int length = data == null ? 0 : data.length;

        long bytes = Math.max(SMALL_BYTES, 2L * length + 3L * path.value().length());
        Accepted accepted = ClientInternals.attachment(client, Accepted.class, Accepted::new);
        Mono<Stat> older = Mono.defer(() -> length > CONDITIONAL_BYTES_MAX
                ? separately()
                : conditionally()
                        .doOnNext(stat -> accepted.bytes = Math.max(accepted.bytes, bytes))
                        .onErrorResume(Upsert::needsFallback, rejected -> {
                            accepted.bytes = 0;
                            return separately();
                        }));
        boolean eligible = recipe == null
                && !SYSTEM.contains(path)
                && path.value().length() <= RecipeOperation.PATH_CHARACTERS_MAX;
        EnsembleFeatures features = EnsembleFeatures.of(session);
        return Mono.defer(() -> eligible && !features.operations().isMissing()
                        ? session.inOrder(path, () -> accepted.operation, asOperation(accepted, features, older))
                        : session.inOrder(
                                path,
                                () -> (recipe == null || recipe.expectsOneWrite())
                                        && length <= CONDITIONAL_BYTES_MAX
                                        && bytes <= accepted.bytes,
                                older))
                .onErrorMap(RefusedException.class, Upsert::withoutBranch);
    }

    private Mono<Stat> asOperation(Accepted accepted, EnsembleFeatures features, Mono<Stat> older) {
        return client.multi()
                .addAll(List.of(new RecipeOperation.Put(path, NullableBytes.of(data))))
                .run()
                .map(outcome -> {
                    accepted.operation = true;
                    return outcome.stat(0);
                })
                .onErrorResume(features::fallsBackAfter, rejected -> {
                    accepted.operation = false;
                    return older;
                });
    }

    private Mono<Stat> conditionally() {
        return client.when(new Condition.Exists(path))
                .then(multi -> multi.set(path.value(), data, Operation.ANY_VERSION))
                .otherwise(multi -> multi.create(creation.withParents()))
                .run()
                .map(outcome -> outcome.stat(0));
    }

    private static boolean needsFallback(Throwable failure) {
        return failure instanceof BadRequestException
                || failure instanceof RefusedException refused
                        && Permissions.isDenied(refused)
                        && refused.failedOperation() == null;
    }

    /** The caller wrote no conditional transaction, so the error must not refer to one. */
    private static FluxkeeperException withoutBranch(RefusedException failure) {
        ServerReply.Refused refused = failure.refused();
        String message = BRANCH.matcher(refused.message()).replaceFirst("");
        return ErrorResponses.exceptionOf(
                new ServerReply.Refused(
                        refused.zxid(),
                        refused.code(),
                        refused.path(),
                        message,
                        null,
                        refused.expected(),
                        refused.actual(),
                        null),
                0);
    }

    private Mono<Stat> separately() {
        return set().onErrorResume(NoNodeException.class, missing -> create())
                .retryWhen(Retry.max(RACES_MAX)
                        .filter(NodeExistsException.class::isInstance)
                        .onRetryExhaustedThrow((retries, last) -> last.failure()));
    }

    private Mono<Stat> set() {
        return client.raw().set(path.value(), data).map(ServerReply.DataSet::stat);
    }

    private Mono<Stat> create() {
        return MissingZnodes.withParents(client, path, client.raw().create(creation))
                .map(ServerReply.Created::stat);
    }
}
