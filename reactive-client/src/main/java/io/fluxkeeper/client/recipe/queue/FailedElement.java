package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.jspecify.annotations.Nullable;

/**
 * A dead-lettered element, which has used up its attempts.
 *
 * @param name the name of its znode below {@code failed}
 * @param data the original data, which is JSON unless another program wrote it
 * @param reason the last failure
 */
public record FailedElement(String name, byte @Nullable [] data, String reason) implements WithData {
    @Override
    public String toString() {
        return "FailedElement[name=" + name + ", data=" + ZnodeData.describe(data) + ", reason=" + reason + "]";
    }
}
