package io.fluxkeeper.server;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.Journal;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.admin.PrometheusExporter;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.loop.PeerFailure;
import io.fluxkeeper.server.loop.ReplicaExecutor;
import io.fluxkeeper.server.loop.ReplicaSteps;
import io.fluxkeeper.server.runtime.PeerAssembly;
import io.fluxkeeper.server.runtime.PeerComponents;
import java.io.IOException;
import java.util.List;

/** Components of a real peer whose replica and journal a test can stall. */
final class StallingComponents implements PeerComponents {
    private final PeerComponents real = new PeerAssembly();
    private final HealthState healthState;

    /** Runs on the replica thread before each client request. */
    volatile Runnable beforeRequest = () -> {};

    /** Runs on the journal thread before each append. */
    volatile Runnable beforeAppend = () -> {};

    StallingComponents(HealthState healthState) {
        this.healthState = healthState;
    }

    @Override
    public HealthState healthState() {
        return healthState;
    }

    @Override
    public Opened open(ServerConfig config) throws Exception {
        Opened opened = real.open(config);
        return new Opened(
                new Replica(opened.replica()),
                opened.stateSize(),
                new Disk(opened.journal()),
                opened.store(),
                opened.stores(),
                opened.values(),
                opened.committed(),
                opened.applied(),
                opened.ensembleId(),
                opened.incarnation(),
                opened.note(),
                opened.lock());
    }

    @Override
    public Admin admin(ServerConfig config, HealthState known, PrometheusExporter metrics) throws Exception {
        return real.admin(config, known, metrics);
    }

    @Override
    public ReplicaExecutor replicaExecutor(ServerConfig config, PeerFailure failure) {
        return real.replicaExecutor(config, failure);
    }

    @Override
    public Peers peers(Host host) throws Exception {
        return real.peers(host);
    }

    @Override
    public Clients clients(Host host) throws Exception {
        return real.clients(host);
    }

    private final class Replica implements ReplicaSteps {
        private final ReplicaSteps steps;

        Replica(ReplicaSteps steps) {
            this.steps = steps;
        }

        @Override
        public void handle(ReplicaInput input, long nowMillis, List<ReplicaEffect> effects) {
            if (input instanceof ReplicaInput.Requested || input instanceof ReplicaInput.FifoRequested) {
                beforeRequest.run();
            }
            steps.handle(input, nowMillis, effects);
        }

        @Override
        public void endOfBatch(List<ReplicaEffect> effects) {
            steps.endOfBatch(effects);
        }

        @Override
        public boolean hasMoreToDo() {
            return steps.hasMoreToDo();
        }
    }

    private final class Disk implements Journal {
        private final Journal journal;

        Disk(Journal journal) {
            this.journal = journal;
        }

        @Override
        public void append(List<JournalBatch> batches) throws IOException {
            beforeAppend.run();
            journal.append(batches);
        }

        @Override
        public void idle(Zxid committed) throws IOException {
            journal.idle(committed);
        }

        @Override
        public void trim(Zxid zxid) throws IOException {
            journal.trim(zxid);
        }

        @Override
        public void distrustState() throws IOException {
            journal.distrustState();
        }

        @Override
        public long freeBytes() throws IOException {
            return journal.freeBytes();
        }

        @Override
        public void close() throws IOException {
            journal.close();
        }
    }
}
