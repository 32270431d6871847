package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/** A consumer gets an element only while it has that element's one claim, and gets each claim once. */
public final class Claims implements Checker {
    private final Model model;
    private final Set<ClaimId> delivered = new HashSet<>();

    public Claims(Model model) {
        this.model = model;
    }

    @Override
    public void received(RecipeRequest stream, RecipeItem item) {
        if (!(item instanceof RecipeItem.Claimed claimed)) {
            return;
        }
        QueueLayout queue = QueueLayout.of(stream.path());
        Model.Node claim = model.node(queue.claims().child(claimed.element()).value(), item.zxid());
        Model.Node element = model.node(queue.ready().child(claimed.element()).value(), item.zxid());
        if (claim == null
                || !claim.stat().czxid().equals(item.token())
                || !claim.stat().ephemeralOwner().equals(stream.owner())
                || !Arrays.equals(element.data(), claimed.data())) {
            throw new Violation(
                    "one claim", "%s got %s, but the model has the claim %s on %s", stream, item, claim, element);
        }
        if (!delivered.add(new ClaimId(claimed.element(), item.token()))) {
            throw new Violation("one claim", "%s got %s a second time", stream, item);
        }
    }
}
