package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.Replica;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.host.EffectExecutor;
import io.fluxkeeper.core.replica.host.PeerPort;
import io.fluxkeeper.core.replica.host.ReplicaListener;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.server.client.ClientListener;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.Operators;
import io.fluxkeeper.server.loop.MailboxBounds;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.loop.ReplicaLoop;
import io.fluxkeeper.server.loop.ReplicaMailbox;
import io.fluxkeeper.server.loop.ReplicaSteps;
import io.fluxkeeper.server.loop.StateSize;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The process of one simulated peer. It runs the production replica, replica loop, effect executor and client port on a
 * simulated network and disk.
 */
final class ReplicaHost implements PeerPort, ReplicaListener {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(PeerDisk.TICK_MILLIS);

    private final Timeline timeline;
    private final Mesh mesh;
    private final PeerId id;
    private final VirtualLoop process;
    private final ReplicaMailbox mailbox;
    private final PeerStorage storage;
    private final FrontPort clients = new FrontPort();
    private final ClientListener listener;
    private final Replica replica;
    private final PeerRepair repair;
    private final int supportedVersion;
    private Set<PeerId> wanted;
    private Effect.Status status;

    /**
     * Recovers the peer from its disk and starts it.
     *
     * @param restart replaces this process with one that has the repaired files
     */
    ReplicaHost(World world, Mesh mesh, PeerDisk disk, Consumer<RepairResult> restart) {
        this.timeline = world.timeline();
        this.mesh = mesh;
        this.id = disk.id();
        this.supportedVersion = disk.supportedVersion();
        this.wanted = disk.configuredPeers();
        this.process = new VirtualLoop(timeline, Peers.machine(id));
        SplittableRandom random = world.random().split();
        PeerRecovery.Recovered recovered = disk.recover(random);
        this.replica = disk.replica(recovered, random);
        ReplicaLoop loop = new ReplicaLoop(
                ReplicaSteps.of(replica, new StateSize()),
                MailboxBounds.DEFAULT,
                process,
                timeline::millis,
                inputs -> {},
                (part, why) -> failed(why));
        this.status = replica.view().status();
        this.mailbox = loop.mailbox();
        this.storage = new PeerStorage(timeline, process, mailbox, random, recovered, disk, this::warn);
        this.repair = new PeerRepair(this, mesh, disk.repairDirectory(), restart);
        this.listener = new ClientListener(
                FrontServices.of(mailbox, clients, ClientLimits.DEFAULT, Operators.NONE),
                new PeerMeters(new CompositeMeterRegistry(), id.value()),
                useNative -> process);
        repair.scheduleCheck();
        loop.start(new EffectExecutor(this, clients, storage, this));
        process.after(random.nextLong(TICK_NANOS), this::tick);
    }

    PeerId id() {
        return id;
    }

    VirtualLoop process() {
        return process;
    }

    int supportedVersion() {
        return supportedVersion;
    }

    /** Whether this peer accepts a link with the other. */
    boolean wants(PeerId other) {
        return wanted.contains(other);
    }

    PeerStorage storage() {
        return storage;
    }

    SelfRepairingStore store() {
        return storage.store();
    }

    void offerBlocks(StateChunk blocks) {
        storage.offerBlocks(blocks);
    }

    PeerRepair repair() {
        return repair;
    }

    Effect.Status status() {
        return status;
    }

    Zxid lastApplied() {
        return replica.view().applied();
    }

    boolean serves() {
        return process.isRunning() && status.serving();
    }

    boolean leads() {
        return serves() && status.role() == Role.LEADING;
    }

    long epoch() {
        return status.epoch();
    }

    void submit(Input input) {
        mailbox.internal(new ReplicaInput.Consensus(input));
    }

    /** Accepts a client connection. If the connection fails before the SETUP frame, the channel is simply closed. */
    void accept(WireChannel channel) {
        listener.accept(channel, channel.begin()).subscribe(null, ended -> channel.hangUp());
    }

    private void tick() {
        mailbox.tick();
        process.after(TICK_NANOS, this::tick);
    }

    private void failed(Throwable why) {
        timeline.fail(process.machine() + " has failed", why);
    }

    @Override
    public void send(ReplicaEffect.SendFrame frame) {
        mesh.send(this, frame);
    }

    @Override
    public void disconnect(PeerId peer, long link, String reason) {
        mesh.disconnect(this, link);
    }

    @Override
    public void linkWith(SortedMap<PeerId, String> peers) {
        wanted = peers.keySet();
        mesh.closeUnwanted(this);
    }

    @Override
    public void stateTransfer(ReplicaEffect.StateTransfer effect) {
        if (effect.step() instanceof Effect.InstallSnapshot) {
            timeline.note(process.machine() + " has installed a snapshot");
        }
        storage.transfer(effect, link -> {
            ReplicaHost partner = mesh.partner(this, link);
            return partner == null ? null : partner.storage;
        });
    }

    @Override
    public void fetchValues(ReplicaEffect.FetchBlobs effect) {
        throw new IllegalStateException("unexpected repair effect for in-memory files: " + effect);
    }

    @Override
    public void statusChanged(Effect.Status changed) {
        boolean led = leads();
        status = changed;
        if (leads() && !led) {
            timeline.note(process.machine() + " leads");
        }
    }

    @Override
    public void sessionExpired(SessionId session, Zxid zxid) {
        timeline.note(session + " expires");
    }

    @Override
    public void defect(Zxid zxid, RuntimeException defect) {
        failed(defect);
    }

    @Override
    public void statesDiffer(Zxid zxid, List<PeerId> peers) {
        failed(new IllegalStateException("The states of peers " + peers + " differ at " + zxid));
    }

    @Override
    public void warn(String message) {
        timeline.note(process.machine() + ": " + message);
    }
}
