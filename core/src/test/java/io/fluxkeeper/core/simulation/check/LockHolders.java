package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import java.util.ArrayList;
import java.util.List;

/** A lock is granted only to a contender that conflicts with no earlier one, and is reported lost only if it is. */
public final class LockHolders implements Checker {
    private final Model model;

    public LockHolders(Model model) {
        this.model = model;
    }

    @Override
    public void received(RecipeRequest stream, RecipeItem item) {
        if (stream instanceof RecipeRequest.Lock lock
                && (item instanceof RecipeItem.Granted || item instanceof RecipeItem.Lost)
                && holds(model, lock, item.token(), item.zxid()) != item instanceof RecipeItem.Granted) {
            throw new Violation(
                    "lock holders",
                    "%s got %s beside %s",
                    lock,
                    item,
                    model.children(lock.path().value(), item.zxid()));
        }
    }

    /** Whether the contender with this token holds all its locks after that transaction. */
    public static boolean holds(Model model, RecipeRequest.Lock request, Zxid token, Zxid at) {
        return request.locks().stream().allMatch(lock -> holds(model, lock, token, at));
    }

    private static boolean holds(Model model, RecipeRequest.Target lock, Zxid token, Zxid at) {
        List<LockKind> ahead = new ArrayList<>();
        int own = 0;
        for (String name : model.children(lock.path().value(), at)) {
            Zxid created =
                    model.node(lock.path().child(name).value(), at).stat().czxid();
            own += created.equals(token) ? 1 : 0;
            if (token.isAfter(created)) {
                ahead.add(LockNodeName.of(name).kind());
            }
        }
        return own == lock.permits()
                && ahead.stream().allMatch(lock.kind()::equals)
                && (lock.kind() == LockKind.SHARED || ahead.size() + own <= lock.permitsMax());
    }
}
