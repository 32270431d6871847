package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.protocol.PastEntry;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A changed path, and what {@link RevertPlanner} has decided about it. */
final class PlannedZnode {
    private static final Pattern SEQUENTIAL = Pattern.compile("[0-9]{10}$");

    final PastEntry entry;
    final RevertWrite.@Nullable Value value;

    /** The current children that could be deleted with their subtrees. */
    int deletableChildren;

    /** The children that the revert creates. Each raises this znode's counter by one. */
    int createdChildren;

    /** Whether any of those children has a sequential name. */
    boolean createsSequential;

    boolean deletable;
    boolean deletes;
    boolean creates;

    /** Whether a descendant is undeleted. */
    boolean needed;

    /** Why neither this znode nor its descendants can be created; null if they can. */
    @Nullable String blocked;

    /** Why this znode stays as it is, whatever happens to its descendants; null if it may be written. */
    @Nullable String skipped;

    PlannedZnode(PastEntry entry, RevertWrite.@Nullable Value value) {
        this.entry = entry;
        this.value = value;
    }

    /** Whether the znode did not exist then, and only its descendants keep the plan from deleting it. */
    boolean staysForDescendants() {
        return entry.status() == PastEntry.Status.KNOWN
                && entry.then() == null
                && !deletes
                && blocked == null
                && skipped == null;
    }

    boolean hasSequentialName() {
        return SEQUENTIAL.matcher(entry.path().name()).find();
    }
}
