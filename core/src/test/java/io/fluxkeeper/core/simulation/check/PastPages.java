package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** A read of the past shows the persistent znodes as they were. A subtree's horizon never goes back, and a purge raises it. */
public final class PastPages implements Checker {
    private final Model model;
    /** For each subtree, its horizon by the zxid at which it was reported or purged. */
    private final Map<ZnodePath, TreeMap<Zxid, Zxid>> horizons = new HashMap<>();

    public PastPages(Model model) {
        this.model = model;
    }

    @Override
    public void executed(Model.Executed executed, long now) {
        for (Operation operation : Model.operationsOf(executed)) {
            if (operation instanceof RecipeOperation.Purge purge && executed.took() && executed.refusal() == null) {
                checkHorizon(purge.path(), executed.zxid(), executed.zxid());
            }
        }
    }

    @Override
    public void answered(Call call) {
        if (call.request() instanceof ClientRequest.GetPast request && call.reply() instanceof ServerReply.Past page) {
            checkHorizon(request.path(), page.zxid(), page.reach().zxid());
            if (request.at() != null && !isRight(request.path(), request.at().zxid(), page)) {
                throw new Violation("the past", "%s is not what the model had", call);
            }
        }
    }

    private void checkHorizon(ZnodePath top, Zxid at, Zxid horizon) {
        TreeMap<Zxid, Zxid> known = horizons.computeIfAbsent(top, first -> new TreeMap<>());
        Map.Entry<Zxid, Zxid> before = known.floorEntry(at);
        Map.Entry<Zxid, Zxid> after = known.ceilingEntry(at);
        if (before != null && before.getValue().isAfter(horizon)
                || after != null && horizon.isAfter(after.getValue())) {
            throw new Violation(
                    "horizons", "%s has the horizon %s at %s, between %s and %s", top, horizon, at, before, after);
        }
        known.put(at, horizon);
    }

    private boolean isRight(ZnodePath top, Zxid at, ServerReply.Past page) {
        Map<String, Model.Node> expected = new HashMap<>();
        for (String path : model.paths()) {
            Model.Node node = path.startsWith(top.value()) ? model.node(path, at) : null;
            if (node != null && node.stat().ephemeralOwner().equals(SessionId.NONE)) {
                expected.put(path, node);
            }
        }
        for (PastEntry entry : page.entries()) {
            Model.Node node = expected.remove(entry.path().value());
            if (node == null
                    || entry.status() != PastEntry.Status.NOT_KEPT
                            && !(Arrays.equals(node.data(), entry.then().data())
                                    && node.stat()
                                            .mzxid()
                                            .equals(entry.then().stat().mzxid()))) {
                return false;
            }
        }
        return expected.isEmpty() || page.next() != null;
    }
}
