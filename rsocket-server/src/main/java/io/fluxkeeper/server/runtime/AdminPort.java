package io.fluxkeeper.server.runtime;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.link.Loops;
import io.fluxkeeper.server.admin.AclPage;
import io.fluxkeeper.server.admin.AdminEndpoint;
import io.fluxkeeper.server.admin.AdminListener;
import io.fluxkeeper.server.admin.AdminQuery;
import io.fluxkeeper.server.admin.BackupPage;
import io.fluxkeeper.server.admin.ChangesPage;
import io.fluxkeeper.server.admin.ChildrenPage;
import io.fluxkeeper.server.admin.CommandsPage;
import io.fluxkeeper.server.admin.ConnectionPage;
import io.fluxkeeper.server.admin.ConnectionsPage;
import io.fluxkeeper.server.admin.ConsolePage;
import io.fluxkeeper.server.admin.CountPage;
import io.fluxkeeper.server.admin.DeletionPage;
import io.fluxkeeper.server.admin.DisksPage;
import io.fluxkeeper.server.admin.EnsemblePage;
import io.fluxkeeper.server.admin.FindPage;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.admin.HistoryPage;
import io.fluxkeeper.server.admin.HoldersPage;
import io.fluxkeeper.server.admin.LoadPage;
import io.fluxkeeper.server.admin.LocalAdminClient;
import io.fluxkeeper.server.admin.LocalPast;
import io.fluxkeeper.server.admin.MemberAddresses;
import io.fluxkeeper.server.admin.MovePage;
import io.fluxkeeper.server.admin.PastPage;
import io.fluxkeeper.server.admin.PeersByClient;
import io.fluxkeeper.server.admin.PrometheusExporter;
import io.fluxkeeper.server.admin.QuotasPage;
import io.fluxkeeper.server.admin.RecipesPage;
import io.fluxkeeper.server.admin.RevertPage;
import io.fluxkeeper.server.admin.SamplesPage;
import io.fluxkeeper.server.admin.SettingsPage;
import io.fluxkeeper.server.admin.ShedPage;
import io.fluxkeeper.server.admin.StatusPage;
import io.fluxkeeper.server.admin.UsersPage;
import io.fluxkeeper.server.admin.ZnodePage;
import io.fluxkeeper.server.admin.ZnodesPage;
import io.fluxkeeper.server.client.PeerRelay;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.config.TlsSettings;
import io.fluxkeeper.server.config.TlsUse;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.tls.PortTls;
import io.fluxkeeper.server.zookeeper.HttpCommands;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.DisposableServer;
import reactor.netty.resources.LoopResources;

/**
 * The admin HTTP port. It answers health probes as soon as it is bound, and serves the other endpoints once the data
 * directory is open.
 */
final class AdminPort {
    private final ServerConfig config;
    private final PortTls tls;
    private final LoopResources loops = Loops.create("fluxkeeper-admin", 1);
    private final PrometheusExporter metrics;
    private final AdminListener listener;
    private final DisposableServer server;

    /** Blocks until the port is bound. */
    AdminPort(ServerConfig config, HostPort address, HealthState healthState, PrometheusExporter metrics) {
        this.config = config;
        this.metrics = metrics;
        this.tls = TlsPorts.ofClients(config, true);
        this.listener = new AdminListener(healthState, metrics, loops, tls);
        this.server = Listening.listen(
                List.of(new Listening.Port("administration", address)),
                listener.start(Listening.address(config, address, "administration")));
    }

    PeerComponents.Admin asPart(String host) {
        Mono<Void> close = Listening.stopAccepting(server)
                .then(loops.disposeLater(Duration.ZERO, Duration.ofSeconds(1)))
                .doFinally(ended -> tls.close());
        return new PeerComponents.Admin(Listening.at(host, server.address()), close);
    }

    /**
     * Enables the endpoints that need the peer's state.
     *
     * @param clients this peer's client address
     * @param commands null if the ZooKeeper port is disabled
     */
    void open(
            PeerComponents.Host host,
            FrontServices front,
            HostPort clients,
            @Nullable HttpCommands commands,
            PeerRelay relay) {
        Map<String, AdminEndpoint> pages = pages(front, clients, commands, relay);
        AtomicLong last = new AtomicLong();
        host.meters()
                .gauge(
                        "fluxkeeper.backup.timestamp.seconds",
                        "Unix time of the last complete backup served by this process; 0 if none",
                        () -> last.get() / 1_000);
        host.meters()
                .gauge(
                        "fluxkeeper.clock.seconds",
                        "This machine's wall-clock time, as Unix time",
                        () -> System.currentTimeMillis() / 1_000.0);
        pages.put("/backup", new BackupPage(adminQuery(front), host.store(), host.ensembleId(), last::set));
        if (config.zooKeeperMetrics()) {
            metrics.addZooKeeperNames(adminQuery(front), commands);
        }
        listener.open(front, pages);
    }

    private AdminQuery adminQuery(FrontServices front) {
        return new AdminQuery(
                front, Schedulers.fromExecutor(loops.onServer(true).next()));
    }

    private Map<String, AdminEndpoint> pages(
            FrontServices front, HostPort clients, @Nullable HttpCommands commands, PeerRelay relay) {
        AdminQuery adminQuery = adminQuery(front);
        TlsSettings settings = config.tls();

        boolean tlsRequired = settings != null && settings.clients() == TlsUse.REQUIRED;
        Map<String, AdminEndpoint> pages = new HashMap<>();
        pages.put("/status", new StatusPage(adminQuery, front.port(), clients.toString()));
        PeersByClient all = new PeersByClient(
                clientAddresses(clients),
                clients.toString(),
                front.tls().dialling(false),
                front.tls().dialling(true),
                tlsRequired,
                config.access().plain(),
                front.operators().hasSecret());
        MemberAddresses members = new MemberAddresses(adminQuery, config.id(), all, relay);
        pages.put("/ensemble", new EnsemblePage(members, all));
        pages.put("/disks", new DisksPage(members, all));
        pages.put("/load", new LoadPage(members, front.load()));
        pages.put("/settings", new SettingsPage(adminQuery));
        pages.put("/holders", new HoldersPage(adminQuery));
        pages.put("/recipes", new RecipesPage(adminQuery, members));
        pages.put("/connections", new ConnectionsPage(adminQuery, front.port()));
        pages.put("/connections/shed", new ShedPage(adminQuery, front.port()));
        pages.put("/connection", new ConnectionPage(adminQuery, front.port()));
        pages.put("/samples", SamplesPage.start(metrics, loops.onServer(true).next()));
        LocalAdminClient client = new LocalAdminClient(all, front.operators().token());
        UsersPage users = new UsersPage(adminQuery, client, front);
        pages.put("/users", users);
        pages.put(UsersPage.ONE_USER, users);
        pages.put("/quotas", new QuotasPage(adminQuery, client));
        pages.put("/acl", new AclPage(adminQuery));
        pages.put("/children", new ChildrenPage(adminQuery));
        pages.put("/count", new CountPage(adminQuery));
        pages.put("/znodes", new ZnodesPage(adminQuery));
        pages.put("/znode", new ZnodePage(adminQuery));
        pages.put("/move", new MovePage(adminQuery));
        pages.put("/history", new HistoryPage(adminQuery));
        LocalPast past = new LocalPast(adminQuery);
        pages.put("/past", new PastPage(adminQuery, past));
        pages.put("/revert", new RevertPage(past));
        pages.put("/deletion", new DeletionPage(past));
        pages.put("/find", new FindPage(adminQuery));
        pages.put("/changes", new ChangesPage(adminQuery, all, front.operators().token()));
        pages.putAll(ConsolePage.all());
        if (commands != null) {
            pages.put(CommandsPage.PATH, new CommandsPage(adminQuery, commands));
        }
        return pages;
    }

    /**
     * Returns the client addresses of all peers.
     *
     * @param own this peer's address, with the bound port
     */
    private SortedMap<PeerId, String> clientAddresses(HostPort own) {
        SortedMap<PeerId, String> addresses = new TreeMap<>();
        config.ensemble()
                .forEach((id, address) ->
                        addresses.put(id, (id.equals(config.id()) ? own : address.forClients()).toString()));
        return addresses;
    }
}
