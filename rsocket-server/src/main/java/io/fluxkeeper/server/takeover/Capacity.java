package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.watch.ZooKeeperWatches;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.front.Admission;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.FileLimit;
import io.fluxkeeper.server.runtime.PeerAssembly;
import io.fluxkeeper.server.takeover.Check.Result;
import io.fluxkeeper.server.takeover.Check.Topic;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Compares ZooKeeper's load with this peer's limits. A peer must hold all sessions, and the connections and watches of
 * the busiest server, since any of its clients may come here. It should hold those of all servers.
 */
final class Capacity {
    private static final long HEAP_STEP = 32 << 20;
    private static final long HEAP_MAX = 1L << 40;

    /** @param pathLength the mean length of the znodes' paths, which stands for that of the watched ones */
    record Tree(int sessions, int pathLength, long heapBytes) {}

    private final ServerConfig config;
    private final ClientLimits limits;
    private final MemoryBudgets budgets;
    private final FileLimit files;

    Capacity(ServerConfig config, MemoryBudgets budgets, FileLimit files) {
        this.config = config;
        this.limits = PeerAssembly.clientLimits(config);
        this.budgets = budgets;
        this.files = files;
    }

    List<Check> check(Tree tree, List<ServerState> servers) {
        LongSummaryStatistics connections =
                servers.stream().mapToLong(ServerState::connections).summaryStatistics();
        LongSummaryStatistics watches =
                servers.stream().mapToLong(ServerState::watches).summaryStatistics();
        TlsSettings tls = config.tls();
        boolean mayUseTls = tls != null && tls.clients() != TlsUse.OFF;
        ToLongFunction<MemoryBudgets> connectionsIn = heap -> connectionsIn(heap, tree, watches.getMax(), mayUseTls);
        // One heap for everything, so that the operator needs only one restart.
        Predicate<MemoryBudgets> holdsAll = heap -> heap.tree() > tree.heapBytes()
                && sessionsIn(heap, tree) > tree.sessions()
                && connectionsIn.applyAsLong(heap) >= connections.getMax()
                && (config.watchBytesMax() != 0 || watchesIn(heap, tree) >= watches.getMax());
        Check held = connections(connections, connectionsIn, holdsAll);
        ToLongFunction<MemoryBudgets> plainIn = heap -> connectionsIn(heap, tree, watches.getMax(), false);
        if (held.failed()
                && config.zooKeeper() != null
                && !connections(connections, plainIn, holdsAll).failed()) {
            held = new Check(
                    Topic.CONNECTIONS,
                    Result.UNKNOWN,
                    "ZooKeeper does not say how many clients use TLS. If all do, " + held.detail());
        }
        return List.of(sessions(tree, holdsAll), held, watches(tree, watches, holdsAll));
    }

    private Check sessions(Tree tree, Predicate<MemoryBudgets> holdsAll) {
        long room = sessionsIn(budgets, tree);
        String figures = "ZooKeeper has " + tree.sessions() + " sessions, and this peer holds " + room;
        return tree.sessions() < room
                ? new Check(Topic.SESSIONS, Result.PASS, figures)
                : new Check(Topic.SESSIONS, Result.FAIL, figures + "; " + heapAdvice(holdsAll));
    }

    private Check connections(
            LongSummaryStatistics counts,
            ToLongFunction<MemoryBudgets> connectionsIn,
            Predicate<MemoryBudgets> holdsAll) {
        long configured = limits.connectionsMax() == 0 ? Long.MAX_VALUE : limits.connectionsMax();
        long sockets = FairShare.unreserved(files.socketsMax());
        long room = Math.min(connectionsIn.applyAsLong(budgets), Math.min(configured, sockets));
        return compare(
                Topic.CONNECTIONS,
                counts,
                room,
                "the servers do not answer srvr",
                wanted -> wanted > configured
                        ? "raise limits.connectionsMax to " + wanted + ", and size the heap for it"
                        : wanted > sockets
                                ? "raise the limit on open files (ulimit -n)"
                                : heapAdvice(holdsAll.and(heap -> connectionsIn.applyAsLong(heap) >= wanted)));
    }

    private Check watches(Tree tree, LongSummaryStatistics counts, Predicate<MemoryBudgets> holdsAll) {
        return compare(
                Topic.WATCHES,
                counts,
                watchesIn(budgets, tree),
                "the servers do not answer mntr; add it to 4lw.commands.whitelist",
                wanted -> config.watchBytesMax() != 0
                        ? "raise or remove limits.watchBytesMax"
                        : heapAdvice(holdsAll.and(heap -> watchesIn(heap, tree) >= wanted)));
    }

    private static Check compare(
            Topic topic, LongSummaryStatistics counts, long room, String whyUnknown, LongFunction<String> remedy) {
        String unit = " " + Check.label(topic);
        String holds = "this peer holds " + room;
        String busiest = "the busiest server has " + counts.getMax() + unit + ", and " + holds;
        if (counts.getMax() > room) {
            return new Check(topic, Result.FAIL, busiest + "; " + remedy.apply(counts.getMax()));
        }
        if (counts.getMin() == ServerState.UNCOUNTED) {
            return new Check(
                    topic, Result.UNKNOWN, holds + unit + ", but ZooKeeper's cannot be counted: " + whyUnknown);
        }
        return counts.getSum() <= room
                ? new Check(topic, Result.PASS, busiest)
                : new Check(
                        topic,
                        Result.WARN,
                        "all servers have " + counts.getSum() + unit + ", and " + holds
                                + ", so clients may have to try several peers; to avoid that, "
                                + remedy.apply(counts.getSum()));
    }

    /** The number of sessions up to which any client may open another. */
    private long sessionsIn(MemoryBudgets heap, Tree tree) {
        long limit = config.replica().treeBytesMax();
        boolean followsHeap = limit == MemoryBudgets.ofThisJvm().tree();
        long treeBytesMax = followsHeap ? heap.tree() : Math.min(limit, heap.tree());
        return FairShare.unreserved(heap.sessionsMax(treeBytesMax, tree.heapBytes()));
    }

    /** Connections borrow only what the watches leave, and nothing is relied on if the watches cannot be counted. */
    private long connectionsIn(MemoryBudgets heap, Tree tree, long watches, boolean tls) {
        long unused =
                FairShare.unreserved(watchBytesIn(heap)) - watches * ZooKeeperWatches.bytesOfWatch(tree.pathLength());
        long loan = watches < 0 ? 0 : Math.max(0, Math.min(unused, WatchBudget.loanMax(watchBytesIn(heap))));
        return Admission.zooKeeperConnectionsIn(limits.connectionBytesMax(heap), loan, tls);
    }

    private long watchesIn(MemoryBudgets heap, Tree tree) {
        return ZooKeeperWatches.watchesIn(watchBytesIn(heap), tree.pathLength());
    }

    private long watchBytesIn(MemoryBudgets heap) {
        return config.watchBytesMax() == 0 ? heap.watches() : config.watchBytesMax();
    }

    /** Names the smallest heap whose budgets meet the condition. */
    static String heapAdvice(Predicate<MemoryBudgets> sufficient) {
        long heap = MemoryBudgets.HEAP_MIN;
        while (heap < HEAP_MAX && !sufficient.test(new MemoryBudgets(heap))) {
            heap += HEAP_STEP;
        }
        // Some collectors leave a survivor space, up to a ninth of -Xmx, out of the usable heap.
        return "give every peer a heap of at least -Xmx" + ((heap + heap / 8) >> 20) + "m";
    }
}
