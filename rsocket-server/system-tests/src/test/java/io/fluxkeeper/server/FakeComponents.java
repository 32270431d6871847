package io.fluxkeeper.server;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.host.ClientPort;
import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.admin.PrometheusExporter;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.loop.FakeJournal;
import io.fluxkeeper.server.loop.FakeStore;
import io.fluxkeeper.server.loop.Mailbox;
import io.fluxkeeper.server.loop.PeerFailure;
import io.fluxkeeper.server.loop.ReplicaExecutor;
import io.fluxkeeper.server.loop.ReplicaSteps;
import io.fluxkeeper.server.loop.ReplicaThread;
import io.fluxkeeper.server.loop.StateSize;
import io.fluxkeeper.server.runtime.NoPeers;
import io.fluxkeeper.server.runtime.PeerComponents;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import reactor.core.publisher.Mono;

/**
 * Peer components without disk, network or consensus. The replica is scripted, and becomes leader at its first tick.
 */
final class FakeComponents implements PeerComponents {
    final List<String> story = new CopyOnWriteArrayList<>();
    final FakeJournal journal = new FakeJournal();
    final FakeStore store = new FakeStore();
    volatile RuntimeException openFailure;
    volatile RuntimeException clientsFailure;
    volatile HostPort webSocket;
    volatile boolean staysReady;
    volatile Mailbox mailbox;

    @Override
    public Admin admin(ServerConfig config, HealthState vitals, PrometheusExporter metrics) {
        story.add("admin");
        return new Admin(new HostPort("127.0.0.1", 7601), Mono.fromRunnable(() -> story.add("admin closed")));
    }

    @Override
    public Opened open(ServerConfig config) throws IOException {
        if (openFailure != null) {
            throw openFailure;
        }
        story.add("open");
        return new Opened(
                new Leader(),
                new StateSize(),
                journal,
                store,
                store,
                BlobFiles.open(new FaultyFiles(), JournalSettings.DEFAULT),
                Zxid.of(1, 2),
                Zxid.of(1, 2),
                0,
                1,
                "",
                () -> story.add("journal " + journal.calls.contains("close") + ", unlock"));
    }

    @Override
    public ReplicaExecutor replicaExecutor(ServerConfig config, PeerFailure failure) {
        return new ReplicaThread(failure);
    }

    @Override
    public Peers peers(Host host) {
        story.add("peers");
        return new Peers(
                new NoPeers(), new HostPort("127.0.0.1", 7501), Mono.fromRunnable(() -> story.add("peers closed")));
    }

    @Override
    public Clients clients(Host host) {
        if (clientsFailure != null) {
            throw clientsFailure;
        }
        story.add("clients");
        mailbox = host.mailbox();
        return new Clients(
                new NoClients(),
                new HostPort("127.0.0.1", 7401),
                webSocket,
                null,
                null,
                Mono.empty(),
                Mono.fromRunnable(() -> story.add("clients closed")));
    }

    private final class Leader implements ReplicaSteps {
        private boolean leads;

        @Override
        public void handle(ReplicaInput input, long nowMillis, List<ReplicaEffect> effects) {
            if (input instanceof ReplicaInput.Consensus && !leads) {
                leads = true;
                effects.add(new ReplicaEffect.StatusChanged(
                        new Effect.Status(Role.LEADING, Membership.FOUNDED, 3, new PeerId(1), 0, true, null)));
            } else if (input instanceof ReplicaInput.Demanded demanded) {
                effects.add(new ReplicaEffect.Persist(new JournalBatch(demanded.items(), Zxid.ZERO, List.of())));
            } else if (input instanceof ReplicaInput.Cancelled) {
                throw new IllegalStateException("gap in history");
            } else if (input instanceof ReplicaInput.ShutDown && !staysReady) {
                story.add("shut down");
                effects.add(new ReplicaEffect.ReadyToStop());
            }
        }

        @Override
        public void endOfBatch(List<ReplicaEffect> effects) {}

        @Override
        public boolean hasMoreToDo() {
            return false;
        }
    }

    private static final class NoClients implements ClientPort {
        @Override
        public void emit(long connection, long subscription, List<WatchItem> items) {}

        @Override
        public void end(long subscription, ServerReply.Refused why) {}

        @Override
        public void events(long connection, EventBatch.Selection events) {}

        @Override
        public void close(long connection, String reason) {}

        @Override
        public void endOfBatch() {}
    }
}
