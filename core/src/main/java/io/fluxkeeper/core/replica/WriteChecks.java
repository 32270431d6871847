package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.replica.OperatorPolicy.Action;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates a write before it is logged, and rejects features that the current semantics version lacks. Also expands
 * the {@code auth} scheme in ACLs, since only the client's own peer knows the client's identities.
 */
final class WriteChecks {
    /** Why a write is rejected. */
    record Refusal(ErrorCode code, String path, String message) {}

    /** The most that fits in one peer frame. Releases with earlier semantics versions accept no more. */
    private static final int ONE_FRAME_BYTES_MAX = 1_920 << 10;

    private final StateMachine state;
    private final OperatorPolicy operators;
    private final List<Identity> who;

    private @Nullable String invalidOnceEnforced;

    /** @param who the writer's authenticated identities */
    WriteChecks(StateMachine state, OperatorPolicy operators, List<Identity> who) {
        this.state = state;
        this.operators = operators;
        this.who = who;
    }

    /** Returns why the operations are rejected; null if they are valid. */
    @Nullable Refusal whyNot(List<Operation> operations) {
        for (Operation operation : operations) {
            Refusal refusal = whyNot(operation);
            if (refusal != null) {
                return refusal;
            }
        }
        return state.leavesValuesInJournal() ? null : whyTooLong(operations);
    }

    private @Nullable Refusal whyTooLong(List<Operation> operations) {
        long bytes = 0;
        for (Operation operation : operations) {
            byte[] data = operation instanceof Operation.SetData set
                    ? set.data()
                    : operation instanceof Operation.Create create ? create.data() : null;
            bytes += operation.target().length() + (data == null ? 0 : data.length);
        }
        return bytes <= ONE_FRAME_BYTES_MAX
                ? null
                : new Refusal(
                        ErrorCode.TOO_LARGE,
                        operations.get(0).target(),
                        "writes of more than " + ONE_FRAME_BYTES_MAX + " bytes need semantics version "
                                + SemanticsVersion.VALUES_IN_JOURNAL + ", and this ensemble has "
                                + state.semanticsVersion());
    }

    /** Validates both branches: an invalid branch is rejected even if it would not run. */
    @Nullable Refusal whyNot(ClientRequest.When request) {
        String later = LaterWrites.whyNotWhen(state.semanticsVersion());
        if (later != null) {
            return new Refusal(
                    ErrorCode.UNIMPLEMENTED, request.when().get(0).path().value(), later);
        }
        for (Condition condition : request.when()) {
            String path = condition.path().value();
            // A condition would reveal whether a user of that name exists.
            Refusal denied = Users.isWithin(path) ? whyNot(Action.ACCESS_USERS, path) : null;
            if (denied != null) {
                return denied;
            }
        }
        Refusal refusal = whyNot(request.then());
        return refusal == null ? whyNot(request.otherwise()) : refusal;
    }

    private @Nullable Refusal whyNot(Operation operation) {
        String path = operation.target();
        if (operation instanceof Operation.SetAcl && !hasAccessControl()) {
            return new Refusal(
                    ErrorCode.UNIMPLEMENTED,
                    path,
                    "ACLs can be changed from semantics version " + SemanticsVersion.ACCESS_CONTROL
                            + " on, and this ensemble has " + state.semanticsVersion());
        }
        if (operation instanceof Operation.Create create && create.ttl() != null && !hasAccessControl()) {
            return new Refusal(
                    ErrorCode.UNIMPLEMENTED,
                    path,
                    "znodes have a time to live from semantics version " + SemanticsVersion.TTL
                            + " on, and this ensemble has " + state.semanticsVersion());
        }
        String later = LaterWrites.whyNot(operation, state.semanticsVersion());
        if (later != null) {
            return new Refusal(ErrorCode.UNIMPLEMENTED, path, later);
        }
        Action action = SystemZnodeChecks.actionOf(operation, state, who);
        Refusal denied = action == null ? null : whyNot(action, path);
        if (denied != null) {
            return denied;
        }
        if (Users.isWithin(path)) {
            return UserChecks.whyNot(operation, state.semanticsVersion());
        }
        Refusal members = MemberChecks.whyNot(operation, state);
        if (members != null) {
            return members;
        }
        Refusal quota = QuotaChecks.whyNot(operation, state);
        if (quota != null) {
            return quota;
        }
        List<Acl> acl = operation.newAcl();
        String wrong = acl == null ? null : whatIsWrong(operation, acl);
        return wrong == null ? null : new Refusal(ErrorCode.INVALID_ACL, path, wrong);
    }

    private @Nullable Refusal whyNot(Action action, String path) {
        OperatorPolicy.Denial denial = operators.whyNot(action, who);
        return denial == null ? null : new Refusal(denial.code(), path, denial.message());
    }

    private @Nullable String whatIsWrong(Operation operation, List<Acl> acl) {
        String wrong = Acls.whatIsWrong(acl, who);
        if (wrong != null && state.enforcesAcls()) {
            return wrong;
        }
        if (wrong != null && invalidOnceEnforced == null) {
            invalidOnceEnforced = operation.target();
        }
        try {
            operation.withAcl(Acls.resolved(acl, who));
            return null;
        } catch (IllegalArgumentException tooLong) { // the writer has too many identities
            return "with whoever you are in the place of auth, " + tooLong.getMessage();
        }
    }

    /** The first path whose new ACL passed only because ACLs are not enforced; null for none. */
    @Nullable String invalidOnceEnforced() {
        return invalidOnceEnforced;
    }

    /** Returns the operations with the {@code auth} scheme replaced by the writer's identities. */
    List<Operation> resolved(List<Operation> operations) {
        boolean named = false;
        for (Operation operation : operations) {
            named |= operation.newAcl() != null || Users.isWithin(operation.target());
        }
        if (!named) {
            return operations; // the common case
        }
        List<Operation> resolved = new ArrayList<>(operations.size());
        for (Operation operation : operations) {
            List<Acl> acl = operation.newAcl();
            boolean ofUser = operation instanceof Operation.Create && Users.isWithin(operation.target());
            resolved.add(
                    ofUser
                            ? operation.withAcl(Users.ACL)
                            : acl == null ? operation : operation.withAcl(Acls.resolved(acl, who)));
        }
        return resolved;
    }

    private boolean hasAccessControl() {
        return state.semanticsVersion() >= SemanticsVersion.ACCESS_CONTROL;
    }
}
