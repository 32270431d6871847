package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.jspecify.annotations.Nullable;

/**
 * An element that was given up.
 *
 * @param name of its znode below {@code failed}
 * @param data as they were put: JSON, unless another program wrote them
 * @param reason of the last failure
 */
public record FailedElement(String name, byte @Nullable [] data, String reason) implements WithData {
    @Override
    public String toString() {
        return "FailedElement[name=" + name + ", data=" + ZnodeData.describe(data) + ", reason=" + reason + "]";
    }
}
