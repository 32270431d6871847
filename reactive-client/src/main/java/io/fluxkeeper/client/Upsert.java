package io.fluxkeeper.client;

import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.client.support.SplitWrites;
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
 * Sets a znode's data, or creates the znode and its parents. That is the {@code put} operation, except in a recipe, whose directories
 * inherit a wider ACL, and at a path that the operation does not accept. Those use a conditional transaction, or separate writes if the
 * znode is writable but not readable, or if the data is too large to send once per branch.
 */
final class Upsert {
    /** Maximum number of retries when separate writes race with other clients that create and delete the znode. */
    private static final int RACES_MAX = 10;

    /** The largest data that is sent, and logged, once per branch. */
    private static final int CONDITIONAL_BYTES_MAX = 256 << 10;

    /** Requests up to this size fit the lowest request limit that a peer can have, so they count as equally large. */
    private static final int SMALL_BYTES = 512;

    private static final ZnodePath SYSTEM = ZnodePath.of("/zookeeper");

    private static final Pattern BRANCH = Pattern.compile("^(then|otherwise)\\[0]: ");

    /** What a client has learned from its earlier puts. Confined to the client's event loop. */
    private static final class Accepted {
        /** The size of the largest conditional put that succeeded since one was last rejected. */
        long bytes;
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
        this.creation = CreateSpec.of(path.value()).data(data).withParents();
    }

    Mono<Stat> run(boolean inRecipe) {
        Mono<Stat> put = inRecipe || !fitsOperation()
                ? bySetOrCreate()
                : client.session().inOrder(path, () -> true, asOperation());
        return put.onErrorMap(RefusedException.class, Upsert::withoutBranch);
    }

    private Mono<Stat> asOperation() {
        return client.multi()
                .addAll(List.of(new RecipeOperation.Put(path, NullableBytes.of(data))))
                .run()
                .map(outcome -> outcome.stat(0));
    }

    /** The {@code put} operation has a lower limit on its path than a znode, and does not reach the system's znodes. */
    private boolean fitsOperation() {
        return path.value().length() <= RecipeOperation.PATH_CHARACTERS_MAX && !SYSTEM.contains(path);
    }

    private Mono<Stat> bySetOrCreate() {
        if (path.isRoot()) {
            return set();
        }
        int length = data == null ? 0 : data.length;
        if (length > CONDITIONAL_BYTES_MAX) {
            return client.session().inOrder(path, separately());
        }
        long bytes = Math.max(SMALL_BYTES, 2L * length + 3L * path.value().length());
        Accepted accepted = client.session().attachment(Accepted.class, Accepted::new);
        Mono<Stat> writes = conditionally()
                .doOnNext(stat -> accepted.bytes = Math.max(accepted.bytes, bytes))
                .onErrorResume(Upsert::needsSeparateWrites, rejected -> {
                    accepted.bytes = 0;
                    return separately();
                });
        return client.session().inOrder(path, () -> bytes <= accepted.bytes, writes);
    }

    private Mono<Stat> conditionally() {
        return client.when(new Condition.Exists(path))
                .then(multi -> multi.set(path.value(), data, Operation.ANY_VERSION))
                .otherwise(multi -> multi.create(creation))
                .run()
                .map(outcome -> outcome.stat(0));
    }

    private static boolean needsSeparateWrites(Throwable failure) {
        return SplitWrites.isTooLarge(failure)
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
        return client.raw().create(creation).map(ServerReply.Created::stat);
    }
}
