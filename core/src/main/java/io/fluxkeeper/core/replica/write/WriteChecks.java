package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationKind;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.OperatorPolicy.Action;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates a write before it is logged. Also resolves its ACLs, since only the client's own peer knows the client's identities and
 * protocol.
 */
final class WriteChecks {
    /** Why a write is rejected. */
    record WriteRejection(ErrorCode code, String path, String message) {}

    private static final List<Acl> OPEN = List.of(Acl.OPEN);

    private static final String NOT_ENFORCED = "this ensemble does not enforce ACLs, so this one would protect nothing;"
            + " run `fluxkeeper settings enforceAcls=1` as an operator first";

    private final StateMachine state;
    private final OperatorPolicy operators;
    private final AddressCheck addresses;
    private final List<Identity> identities;

    private final boolean zooKeeperClient;

    /**
     * @param identities the writer's authenticated identities
     * @param zooKeeperClient whether the writer uses ZooKeeper's protocol, in which a create without an ACL has named the open one
     */
    WriteChecks(
            StateMachine state,
            OperatorPolicy operators,
            AddressCheck addresses,
            List<Identity> identities,
            boolean zooKeeperClient) {
        this.state = state;
        this.operators = operators;
        this.addresses = addresses;
        this.identities = identities;
        this.zooKeeperClient = zooKeeperClient;
    }

    /** Returns why the write is rejected; null if it is valid. An invalid branch is rejected even if it would not run. */
    @Nullable WriteRejection check(RequestedWrite write) {
        WriteRejection why = write.isConditional() ? checkConditions(write.when()) : null;
        why = why == null ? check(write.then()) : why;
        return why == null && write.isConditional() ? check(write.otherwise()) : why;
    }

    /** Returns why the operations are rejected; null if they are valid. */
    @Nullable WriteRejection check(List<Operation> operations) {
        for (Operation operation : operations) {
            WriteRejection refusal = check(operation, operations);
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    private @Nullable WriteRejection checkConditions(List<Condition> conditions) {
        for (Condition condition : conditions) {
            String path = condition.path().value();
            // A condition would reveal whether a user of that name exists.
            WriteRejection denied = Users.isWithin(path) ? check(Action.ACCESS_USERS, path) : null;
            if (denied != null) {
                return denied;
            }
        }
        return null;
    }

    private @Nullable WriteRejection check(Operation operation, List<Operation> transaction) {
        String path = operation.target();
        String invalid = operation instanceof RecipeOperation recipe ? RecipeChecks.violation(recipe) : null;
        if (invalid != null) {
            return new WriteRejection(ErrorCode.BAD_ARGUMENTS, path, invalid);
        }
        Action action = actionOf(operation);
        WriteRejection denied = action == null ? null : check(action, path);
        if (denied != null) {
            return denied;
        }
        if (Users.isWithin(path)) {
            return UserChecks.check(operation);
        }
        WriteRejection members = MemberChecks.check(operation, addresses);
        if (members != null) {
            return members;
        }
        WriteRejection quota = QuotaChecks.check(operation);
        if (quota != null) {
            return quota;
        }
        List<Acl> acl = operation.newAcl();
        String violation = acl == null ? null : validateAcl(operation, acl, transaction);
        return violation == null ? null : new WriteRejection(ErrorCode.INVALID_ACL, path, violation);
    }

    /** Returns the administrative action that the operation performs; null if only ACLs restrict it. */
    private @Nullable Action actionOf(Operation operation) {
        return switch (OperationKind.of(operation)) {
            case CREATE, SET_DATA, DELETE, DELETE_SUBTREE, CHECK, SET_ACL ->
                SystemZnodeChecks.actionOf(operation, state, identities);
            case PURGE -> Action.PURGE;
            case LOCK, UNLOCK, HELD, ENQUEUE, JOIN, FINISH, LEAVE, ADD, PUT, SEQUENCE, VERSIONS -> null;
        };
    }

    private @Nullable WriteRejection check(Action action, String path) {
        OperatorPolicy.Denial denial = operators.check(action, identities);
        return denial == null ? null : new WriteRejection(denial.code(), path, denial.message());
    }

    private @Nullable String validateAcl(Operation operation, List<Acl> acl, List<Operation> transaction) {
        String violation = Acls.validate(acl, identities);
        if (violation != null) {
            return violation;
        }
        // ZooKeeper's clients expect skipACL to accept their ACLs.
        if (!state.enforcesAcls()
                && !zooKeeperClient
                && !OperatorPolicy.isOpen(acl)
                && !isRepair(operation)
                && !restores(transaction, operation.target())) {
            return NOT_ENFORCED;
        }
        try {
            operation.withAcl(Acls.resolved(acl, identities));
            return null;
        } catch (IllegalArgumentException tooLong) { // the writer has too many identities
            return "the ACL is too long after replacing 'auth' with your identities: " + tooLong.getMessage();
        }
    }

    /** Whether an operator replaces a stored ACL, as is needed before wrong ones are enforced. */
    private boolean isRepair(Operation operation) {
        Znode znode = operation instanceof Operation.SetAcl ? state.tree().get(operation.target()) : null;
        return znode != null && !OperatorPolicy.isOpen(znode.acl()) && AccessRules.isSuper(identities);
    }

    private static boolean restores(List<Operation> transaction, String path) {
        return transaction.stream()
                .anyMatch(operation -> operation instanceof Operation.Create create
                        && create.has(CreateOption.RESTORED_ACL)
                        && create.path().equals(path));
    }

    /** Returns the operations as they are logged. */
    List<Operation> resolved(List<Operation> operations) {
        boolean setsAcl = false;
        for (Operation operation : operations) {
            setsAcl |= operation instanceof Operation.Create || operation.newAcl() != null;
        }
        if (!setsAcl) {
            return operations;
        }
        List<Operation> resolved = new ArrayList<>(operations.size());
        for (Operation operation : operations) {
            resolved.add(resolved(operation instanceof Operation.Create create ? create.logged() : operation));
        }
        return resolved;
    }

    /** In the log, a create inherits only by its option, and is otherwise open without an ACL. Every served version executes that alike. */
    private Operation resolved(Operation operation) {
        List<Acl> acl = operation.newAcl();
        if (operation instanceof Operation.Create create) {
            if (Users.isWithin(create.path())) {
                return create.withAcl(Users.ACL);
            }
            if (acl == null) {
                return zooKeeperClient ? create : create.inheriting();
            }
            if (acl.equals(OPEN)) {
                return create.open();
            }
        }
        return acl == null ? operation : operation.withAcl(Acls.resolved(acl, identities));
    }
}
