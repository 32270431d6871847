package io.fluxkeeper.client.call;

import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Makes the znodes that a recipe creates with ordinary writes inherit their ACL. The service copies the ACL, because a client may
 * not see its digests.
 */
public final class RecipeWrites {
    private final ZnodePath recipe;

    /** @param recipe the absolute path of the recipe */
    public RecipeWrites(ZnodePath recipe) {
        this.recipe = recipe;
    }

    public boolean contains(ZnodePath path) {
        return recipe.contains(path);
    }

    /** Takes operations with absolute paths. Creates outside the recipe, and those with an ACL, stay as they are. */
    public List<Operation> inheriting(List<Operation> operations) {
        return operations.stream().map(this::inheriting).toList();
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
