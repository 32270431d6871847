package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationKind;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.OperatorPolicy.Action;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates a write before it is logged. Also expands the {@code auth} scheme in ACLs,
 * since only the client's own peer knows the client's identities.
 */
final class WriteChecks {
    /** Why a write is rejected. */
    record WriteRejection(ErrorCode code, String path, String message) {}

    private final StateMachine state;
    private final OperatorPolicy operators;
    private final AddressCheck addresses;
    private final List<Identity> identities;

    private @Nullable String invalidOnceEnforced;

    /** @param identities the writer's authenticated identities */
    WriteChecks(StateMachine state, OperatorPolicy operators, AddressCheck addresses, List<Identity> identities) {
        this.state = state;
        this.operators = operators;
        this.addresses = addresses;
        this.identities = identities;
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
            WriteRejection refusal = check(operation);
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

    private @Nullable WriteRejection check(Operation operation) {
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
        String violation = acl == null ? null : validateAcl(operation, acl);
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

    private @Nullable String validateAcl(Operation operation, List<Acl> acl) {
        String violation = Acls.validate(acl, identities);
        if (violation != null && state.enforcesAcls()) {
            return violation;
        }
        if (violation != null && invalidOnceEnforced == null) {
            invalidOnceEnforced = operation.target();
        }
        try {
            operation.withAcl(Acls.resolved(acl, identities));
            return null;
        } catch (IllegalArgumentException tooLong) { // the writer has too many identities
            return "the ACL is too long after replacing 'auth' with your identities: " + tooLong.getMessage();
        }
    }

    /** Returns the first path whose new ACL would have been rejected if ACLs were enforced; null if there is none. */
    @Nullable String invalidOnceEnforced() {
        return invalidOnceEnforced;
    }

    /** Returns the operations with the {@code auth} scheme replaced by the writer's identities. */
    List<Operation> resolved(List<Operation> operations) {
        boolean setsAcl = false;
        for (Operation operation : operations) {
            setsAcl |= operation.newAcl() != null || Users.isWithin(operation.target());
        }
        if (!setsAcl) {
            return operations; // the common case
        }
        List<Operation> resolved = new ArrayList<>(operations.size());
        for (Operation operation : operations) {
            List<Acl> acl = operation.newAcl();
            boolean createsUser = operation instanceof Operation.Create && Users.isWithin(operation.target());
            resolved.add(
                    createsUser
                            ? operation.withAcl(Users.ACL)
                            : acl == null ? operation : operation.withAcl(Acls.resolved(acl, identities)));
        }
        return resolved;
    }
}
