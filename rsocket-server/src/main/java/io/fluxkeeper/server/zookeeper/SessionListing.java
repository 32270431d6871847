package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import io.fluxkeeper.core.watch.WatchedPath;
import io.fluxkeeper.core.watch.ZooKeeperWatches;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The response to {@code dump}, {@code wchc} or {@code wchp}. It is collected on the replica thread, so it is bounded. */
final class SessionListing {
    static final int CONCURRENT_MAX = 4;
    private static final int ENTRIES_MAX = 20_000;
    private static final int PATH_CHARS_MAX = 2 << 20;

    private final Map<SessionId, List<String>> paths = new LinkedHashMap<>();
    private List<ReplicaInspector.SessionInfo> sessions = List.of();
    private int entriesLeft = ENTRIES_MAX;
    private int charsLeft = PATH_CHARS_MAX;

    private SessionListing() {}

    static Mono<String> of(String word, ZooKeeperServices services, List<Identity> caller) {
        String busy = word + " is not executed because this peer is busy; try again later.\n";
        if (!services.listings().tryAcquire()) {
            return Mono.just(busy);
        }
        return Mono.<Supplier<String>>create(sink -> {
                    ReplicaInput collect = new ReplicaInput.Inspect(replica -> sink.success(
                            replica.maySeePaths(caller)
                                    ? new SessionListing().collect(word, replica, services)
                                    : () -> FourLetterWords.onlyForOperators(word)));
                    if (!services.front().mailbox().client(collect)) {
                        sink.success();
                    }
                })
                .publishOn(Schedulers.parallel())
                .map(Supplier::get)
                .defaultIfEmpty(busy)
                .doFinally(ended -> services.listings().release());
    }

    /** Returns the formatting, which is left to another thread. */
    private Supplier<String> collect(String word, ReplicaInspector replica, ZooKeeperServices services) {
        if (word.equals("dump")) {
            addEphemerals(replica);
        } else {
            addWatches(replica, services.connections());
        }
        return () -> format(word);
    }

    private void addEphemerals(ReplicaInspector replica) {
        sessions = replica.sessions(ENTRIES_MAX);
        for (ReplicaInspector.SessionInfo session : sessions) {
            if (!isFull()) {
                replica.ephemerals(session.id(), entriesLeft).forEach(path -> add(session.id(), path.value()));
            }
        }
    }

    /** As in ZooKeeper, child watches are not listed. */
    private void addWatches(ReplicaInspector replica, Set<ZooKeeperConnection> connections) {
        for (ZooKeeperConnection connection : connections) {
            ServerReply.SessionOpened opened = connection.session();
            if (opened == null || isFull()) {
                continue;
            }
            for (WatchedPath watch : replica.watchesOf(connection.number(), entriesLeft)) {
                if (watch.kind().equals(ZooKeeperWatches.WatchKind.CHILDREN.name())) {
                    entriesLeft--;
                } else {
                    add(opened.session(), watch.path());
                }
            }
        }
    }

    private void add(SessionId session, String path) {
        if (!isFull()) {
            paths.computeIfAbsent(session, id -> new ArrayList<>()).add(path);
            entriesLeft--;
            charsLeft -= path.length();
        }
    }

    private boolean isFull() {
        return entriesLeft <= 0 || charsLeft <= 0;
    }

    private String format(String word) {
        boolean dump = word.equals("dump");
        StringBuilder text = new StringBuilder();
        if (dump) {
            text.append("SessionTracker dump:\nGlobal Sessions(" + sessions.size() + "):\n");
            sessions.forEach(session -> text.append(hex(session.id()) + "\t" + session.timeoutMillis() + "ms\n"));
            text.append("ephemeral nodes dump:\nSessions with Ephemerals (" + paths.size() + "):\n");
        }
        groups(word.equals("wchp")).forEach((heading, members) -> {
            text.append(heading).append(dump ? ":\n" : "\n");
            members.forEach(member -> text.append('\t').append(member).append('\n'));
        });
        if (isFull() || sessions.size() == ENTRIES_MAX) {
            text.append("The list is truncated; use `fluxkeeper clients` or the console.\n");
        }
        return text.append(dump ? "Connections dump:\n" : "\n").toString();
    }

    private Map<String, Set<String>> groups(boolean byPath) {
        Map<String, Set<String>> groups = new TreeMap<>();
        paths.forEach((session, owned) -> {
            String id = hex(session);
            owned.forEach(path -> groups.computeIfAbsent(byPath ? path : id, heading -> new TreeSet<>())
                    .add(byPath ? id : path));
        });
        return groups;
    }

    private static String hex(SessionId session) {
        return "0x" + Long.toHexString(ZooKeeperSessions.toWire(session));
    }
}
