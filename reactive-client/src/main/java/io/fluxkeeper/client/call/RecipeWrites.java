package io.fluxkeeper.client.call;

import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.support.FeatureSupport;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Makes the znodes that a recipe creates with ordinary writes inherit their ACL. The service copies the ACL, because a client may
 * not see its digests. If the ensemble is too old for that, the write is repeated without the option, in its original order.
 */
public final class RecipeWrites {
    private final ZnodePath recipe;
    private final ClientSession session;
    private final FeatureSupport support;

    /** @param recipe the absolute path of the recipe */
    public RecipeWrites(ClientSession session, ZnodePath recipe) {
        this.recipe = recipe;
        this.session = session;
        this.support = EnsembleFeatures.of(session).inheritedAcls();
    }

    public boolean contains(ZnodePath path) {
        return recipe.contains(path);
    }

    /** Sends operations with absolute paths. Creates outside the recipe, and those with an ACL, stay as they are. */
    public <T> Mono<T> send(List<Operation> operations, Function<List<Operation>, Mono<T>> write) {
        List<Operation> inheriting = new ArrayList<>(operations);
        inheriting.replaceAll(this::inheriting);
        if (inheriting.equals(operations)) {
            return write.apply(operations);
        }
        return Mono.deferContextual(context -> {
            if (support.isMissing()) {
                return write.apply(operations);
            }
            // Only success without the options shows that they were at fault, and not another part of the write.
            Mono<T> either = write.apply(inheriting)
                    .doOnNext(done -> support.confirm())
                    .onErrorResume(
                            FeatureSupport::isRejection,
                            older -> write.apply(operations).doOnNext(done -> support.markMissing()));
            return expectsOneWrite() || ClientSession.isInSequence(context)
                    ? either
                    : session.inOrder(recipe, this::expectsOneWrite, either);
        });
    }

    public boolean expectsOneWrite() {
        return support.isConfirmed();
    }

    private Operation inheriting(Operation operation) {
        if (!(operation instanceof Operation.Create create) || create.acl() != null) {
            return operation;
        }
        ZnodePath path = ZnodePath.of(create.mode().isSequential() ? create.path() + "0" : create.path());
        boolean top = path.contains(recipe) || !create.mode().isEphemeral() && recipe.equals(path.parent());
        if (!top && !recipe.contains(path)) {
            return operation;
        }
        Set<CreateOption> options = EnumSet.of(top ? CreateOption.CREATORS_ACL : CreateOption.INHERIT_ACL);
        if (create.options() != null) {
            options.addAll(create.options());
        }
        return new Operation.Create(
                create.path(), NullableBytes.of(create.data()), create.mode(), null, create.ttl(), options);
    }
}
