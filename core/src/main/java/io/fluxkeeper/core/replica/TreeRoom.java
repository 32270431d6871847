package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.state.Draft;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.value.ValueName;
import io.fluxkeeper.core.znode.MemberList;
import org.jspecify.annotations.Nullable;

/**
 * Whether a tree that is as large as it may be has room for a transaction. What makes it smaller, or no larger, has: an
 * ensemble that is full is emptied by its clients, and serves those that only change what is there.
 */
final class TreeRoom {
    /** Whether the tree is larger after it. */
    private static final Operation.Handler<StateMachine, Boolean> GROWS = new Operation.Handler<>() {
        @Override
        public Boolean onCreate(StateMachine state, Operation.Create create) {
            return !isOfMembers(create);
        }

        @Override
        public Boolean onSetData(StateMachine state, Operation.SetData set) {
            Znode znode = state.tree().get(set.path().value());
            return znode != null && heldBytes(set.data(), state) > znode.heldBytes() && !isOfMembers(set);
        }

        @Override
        public Boolean onDelete(StateMachine state, Operation.Delete delete) {
            return false;
        }

        @Override
        public Boolean onDeleteSubtree(StateMachine state, Operation.DeleteSubtree delete) {
            return false;
        }

        @Override
        public Boolean onCheck(StateMachine state, Operation.Check check) {
            return false;
        }

        @Override
        public Boolean onSetAcl(StateMachine state, Operation.SetAcl set) {
            return set.acl() != null;
        }
    };

    /** 0 for as much as there is heap. */
    private final long bytesMax;

    TreeRoom(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Why there is none; null where there is.
     *
     * @param draft for one that cannot be read there is room, since it is refused when it is executed
     */
    @Nullable String whyNot(Draft draft, StateMachine state) {
        if (bytesMax == 0 || state.treeBytes() < bytesMax || !grows(draft, state)) {
            return null; // nearly always without decoding it
        }
        return "the tree takes " + state.treeBytes() + " bytes of the leader's heap; from treeBytesMax (" + bytesMax
                + ") on, what makes it larger is refused: delete some, or give every peer a larger heap";
    }

    private static boolean grows(Draft draft, StateMachine state) {
        try {
            return draft.decode().body().operations().stream()
                    .anyMatch(operation -> Boolean.TRUE.equals(operation.handledBy(GROWS, state)));
        } catch (MalformedBytesException refusedLater) {
            return false;
        }
    }

    /** A full ensemble may need another machine the more. */
    private static boolean isOfMembers(Operation operation) {
        return operation.target().equals(MemberList.PATH);
    }

    private static int heldBytes(byte @Nullable [] data, StateMachine state) {
        int length = data == null ? 0 : data.length;
        return length >= ValueName.LENGTH_MIN && state.leavesValuesInJournal() ? ValueName.BYTES : length;
    }
}
