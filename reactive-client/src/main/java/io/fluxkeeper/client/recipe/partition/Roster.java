package io.fluxkeeper.client.recipe.partition;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.support.WorkerAssignment;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The assignments of all workers, built from the events of an observation. Thread-safe. */
final class Roster {
    private static final Logger LOG = LoggerFactory.getLogger(Roster.class);

    /** A worker's assignment and the version of its znode. */
    private record Known(WorkerAssignment entry, int version) {}

    private final ZnodePath directory;
    private final int partitions;
    private SortedMap<String, Known> workers = new TreeMap<>();

    /**
     * The map that events are applied to. Normally the same object as {@code workers}. During a resync, a new map that
     * replaces {@code workers} when the resync ends.
     */
    private SortedMap<String, Known> shown = workers;

    private boolean resyncing = true;

    Roster(ZnodePath directory, int partitions) {
        this.directory = directory;
        this.partitions = partitions;
    }

    /** Applies an event and returns whether the roster is complete, which it is not during a resync. */
    synchronized boolean apply(TreeEvent event) {
        if (event instanceof TreeEvent.Reset) {
            shown = new TreeMap<>(); // versions may go backwards after a restore from backup
            resyncing = true;
        } else if (event instanceof TreeEvent.Exact) {
            workers = shown;
            resyncing = false;
        } else if (event instanceof TreeEvent.OfZnode znode && !znode.path().equals(directory)) {
            apply(znode);
        }
        return !resyncing;
    }

    private void apply(TreeEvent.OfZnode event) {
        String id = event.path().name();
        Stat stat = event.stat();
        if (event instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED || stat == null) {
            shown.remove(id);
            return;
        }
        byte[] data = event.data();
        try {
            put(shown, id, WorkerAssignment.of(data == null ? new byte[0] : data, partitions), stat.version());
        } catch (IOException | RuntimeException notOurs) {
            LOG.warn(
                    "ignoring the data of {}, which is not a valid worker registration for {}: {}",
                    event.path(),
                    directory,
                    notOurs.getMessage());
        }
    }

    /**
     * Records an assignment that this worker has just written as the leader, without waiting for the watch event that
     * reports the write.
     */
    synchronized void written(String id, WorkerAssignment entry, int version) {
        if (workers.containsKey(id)) {
            put(workers, id, entry, version);
        }
    }

    private static void put(SortedMap<String, Known> to, String id, WorkerAssignment entry, int version) {
        Known known = to.get(id);
        if (known == null || known.version < version) {
            to.put(id, new Known(entry, version));
        }
    }

    synchronized SortedMap<String, WorkerAssignment> entries() {
        SortedMap<String, WorkerAssignment> entries = new TreeMap<>();
        workers.forEach((id, known) -> entries.put(id, known.entry));
        return entries;
    }

    /** The version of the worker's znode; -1 if the worker is gone. */
    synchronized int version(String id) {
        Known known = workers.get(id);
        return known == null ? -1 : known.version;
    }
}
