package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodeData;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes a client's call in one line of the history. */
final class CallText {
    private static final int OPERATIONS_MAX = 5;

    private CallText() {}

    /**
     * Describes a call and its outcome.
     *
     * @param outcome the reply, the exception, or a string to show unchanged
     */
    static String of(Routes.Route<?, ?> route, ClientRequest request, Object outcome) {
        return request(route, request) + " -> " + outcome(outcome);
    }

    private static String request(Routes.Route<?, ?> route, ClientRequest request) {
        if (request instanceof ClientRequest.GetData get) {
            return "reads " + get.path();
        } else if (request instanceof ClientRequest.Exists exists) {
            return "looks up " + exists.path();
        } else if (request instanceof ClientRequest.Children children) {
            return "lists " + children.path();
        } else if (request instanceof ClientRequest.ListChildren children) {
            return "lists " + children.path();
        } else if (request instanceof ClientRequest.When when) {
            return "conditionally " + operations(when.then())
                    + (when.otherwise().isEmpty() ? "" : "; otherwise " + operations(when.otherwise()));
        } else if (request instanceof ClientRequest.TreeWrite write) {
            return operations(write.operations());
        }
        return "calls " + route.name();
    }

    private static String operations(List<Operation> all) {
        return all.stream()
                .limit(OPERATIONS_MAX)
                .map(CallText::operation)
                .collect(Collectors.joining(", ", "", all.size() > OPERATIONS_MAX ? ", ..." : ""));
    }

    private static String operation(Operation operation) {
        if (operation instanceof Operation.Create create) {
            return "creates " + create.path() + " with " + ZnodeData.describe(create.data());
        } else if (operation instanceof Operation.SetData set) {
            return "sets " + set.path() + " to " + ZnodeData.describe(set.data())
                    + (set.version() == Operation.ANY_VERSION ? "" : " if at version " + set.version());
        } else if (operation instanceof RecipeOperation.Put put) {
            return operation(put.resolved(true));
        } else if (operation instanceof RecipeOperation recipe) {
            return "calls " + recipe.name() + " on " + recipe.path()
                    + (recipe instanceof RecipeOperation.Finish finish
                            ? " for " + finish.element() + ": " + finish.outcome()
                            : "");
        } else if (operation instanceof Operation.SetAcl) {
            return "sets the ACL of " + operation.target();
        }
        return (operation instanceof Operation.Check ? "checks " : "deletes ") + operation.target();
    }

    private static String outcome(Object outcome) {
        if (outcome instanceof ServerReply.Data read) {
            return ZnodeData.describe(read.data()) + ", " + version(read.stat());
        } else if (outcome instanceof ServerReply.DataSet set) {
            return version(set.stat());
        } else if (outcome instanceof ServerReply.Existence found) {
            return version(found.stat());
        } else if (outcome instanceof ServerReply.ChildNames page) {
            return page.stat().numChildren() + " children";
        } else if (outcome instanceof ServerReply.Chosen chosen && !chosen.held()) {
            return "a condition is false";
        } else if (outcome instanceof Throwable failure) {
            return failure.getClass().getSimpleName();
        }
        return outcome instanceof String text ? text : "ok";
    }

    private static String version(@Nullable Stat stat) {
        return stat == null ? "absent" : "version " + stat.version();
    }
}
