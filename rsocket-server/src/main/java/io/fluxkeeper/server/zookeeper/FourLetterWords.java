package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import reactor.core.publisher.Mono;

/** ZooKeeper's four-letter words, which health checks and status pages send instead of a frame. */
final class FourLetterWords {
    private static final Set<String> FOR_OPERATORS = Set.of("dump", "wchc", "wchp", "srst", "crst");

    private final ServerReply.Overview overview;
    private final ServerReply.Status status;
    private final ZooKeeperServices services;
    private final TrafficStats traffic;
    private final StringBuilder text = new StringBuilder();

    private FourLetterWords(ServerReply.Overview overview, ZooKeeperServices services) {
        this.overview = overview;
        this.status = overview.status();
        this.services = services;
        this.traffic = services.traffic();
    }

    /** Returns the response to a four-letter word. */
    static Mono<String> answer(
            String word, ServerReply.Overview overview, ZooKeeperServices services, List<Identity> caller) {
        if (!overview.answersReads()) {
            return Mono.just(fromOverview(word, overview, services));
        }
        if (FOR_OPERATORS.contains(word) && !overview.mayListClients()) {
            return Mono.just(onlyForOperators(word));
        }
        return switch (word) {
            case "dirs" -> services.directorySizes().map(FourLetterWords::directories);
            case "dump", "wchc", "wchp" -> SessionListing.of(word, services, caller);
            case "srst" -> services.resetTraffic(true).thenReturn("Server stats reset.\n");
            case "crst" -> services.resetTraffic(false).thenReturn("Connection stats reset.\n");
            default -> Mono.just(fromOverview(word, overview, services));
        };
    }

    static String onlyForOperators(String word) {
        return word + " is not executed because only operators may run it.\n";
    }

    private static String fromOverview(String word, ServerReply.Overview overview, ZooKeeperServices services) {
        ServerReply.Status status = overview.status();
        if (word.equals("ruok")) {
            return "imok";
        } else if (word.equals("isro")) {
            return status.serving() ? "rw" : overview.readOnly() ? "ro" : "null";
        } else if (!overview.answersReads()) {
            return "This ZooKeeper instance is not currently serving requests\n";
        } else if (word.equals("cons") && !overview.mayListClients()) {
            return "cons is not executed because only operators may list clients; use /commands/cons at the admin port.\n";
        }
        FourLetterWords words = new FourLetterWords(overview, services);
        switch (word) {
            case "mntr" -> words.monitor();
            case "conf" -> words.configuration();
            case "cons" -> words.connections(false);
            case "wchs" -> words.watches();
            case "envi" -> words.environment();
            default -> words.server(word.equals("stat"));
        }
        return words.text.toString();
    }

    /** Returns a serving peer's response to {@code dirs}, the only four-letter word that reads the disk. */
    private static String directories(DirectorySizes sizes) {
        return "datadir_size: " + sizes.data() + "\nlogdir_size: " + sizes.journal() + "\n";
    }

    private void watches() {
        ServerReply.Overview.WatchStats watches = overview.dataWatches();
        line(watches.connections() + " connections watching " + watches.paths() + " paths");
        line("Total watches:" + watches.watches());
    }

    private void server(boolean withConnections) {
        line("Zookeeper version: " + ZooKeeperStats.version(status) + ", built on " + services.builtOn());
        if (overview.readOnly()) {
            line("READ-ONLY mode; serving only read-only clients");
        }
        if (withConnections) {
            line("Clients:");
            connections(true);
        }
        line(String.format(
                Locale.ROOT,
                "Latency min/avg/max: %d/%.4f/%d",
                traffic.minMillis(),
                traffic.averageMillis(),
                traffic.maxMillis()));
        line("Received: " + traffic.receivedCount());
        line("Sent: " + traffic.sentCount());
        line("Connections: " + services.connections().size());
        line("Outstanding: " + ZooKeeperStats.outstanding(services));
        line("Zxid: 0x" + Long.toHexString(status.zxid().value()));
        line("Mode: " + ZooKeeperStats.mode(overview, services));
        line("Node count: " + status.znodes());
    }

    private void monitor() {
        ZooKeeperStats.of(overview, services).forEach((name, value) -> {
            String shown =
                    value instanceof Double number ? String.format(Locale.ROOT, "%.4f", number) : value.toString();
            line("zk_" + name + "\t" + shown);
        });
    }

    private void configuration() {
        ZooKeeperSettings settings = services.settings();
        line("clientPort=" + services.plainPort());
        line("secureClientPort=" + services.securePort());
        line("dataDir=" + settings.dataDirectory());
        line("dataLogDir=" + settings.journalDirectory());
        line("tickTime=" + ZooKeeperServices.TICK_MILLIS);
        line("maxClientCnxns=" + services.front().limits().connectionsPerAddressMax());
        line("minSessionTimeout=" + overview.timeoutMillisMin());
        line("maxSessionTimeout=" + overview.timeoutMillisMax());
        line("serverId=" + status.peer());
    }

    /**
     * Writes the response to {@code envi}, which contains only the version. Unlike ZooKeeper, this peer deliberately
     * does not reveal details of the host or the operating system user.
     */
    private void environment() {
        line("Environment:");
        line("zookeeper.version=" + ZooKeeperStats.version(status));
    }

    /** Writes one line per connection, followed by an empty line. */
    private void connections(boolean brief) {
        if (overview.mayListClients()) {
            services.connections().forEach(connection -> line(ConnectionLine.of(connection, brief)));
        }
        line("");
    }

    private void line(String line) {
        text.append(line).append('\n');
    }
}
