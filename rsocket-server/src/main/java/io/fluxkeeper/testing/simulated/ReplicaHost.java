package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.replica.Replica;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.PeerRecovery;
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
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** One process of a simulated peer: the real replica, loop and client port, with simulated links and files. */
final class ReplicaHost implements ReplicaEffect.Handler {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(PeerDisk.TICK_MILLIS);

    private final Timeline timeline;
    private final Mesh mesh;
    private final PeerId id;
    private final VirtualLoop process;
    private final ReplicaMailbox mailbox;
    private final PeerStorage storage;
    private final FrontPort clients = new FrontPort();
    private final ClientListener listener;
    private Effect.Status status;

    /** Recovers the peer from its disk and starts it. */
    ReplicaHost(World world, Mesh mesh, PeerDisk disk) {
        this.timeline = world.timeline();
        this.mesh = mesh;
        this.id = disk.id();
        this.process = new VirtualLoop(timeline, Peers.machine(id));
        SplittableRandom random = world.random().split();
        PeerRecovery.Recovered recovered = disk.recover(random);
        Replica replica = disk.replica(recovered, random);
        ReplicaLoop loop = new ReplicaLoop(
                ReplicaSteps.of(replica, new StateSize()),
                MailboxBounds.DEFAULT,
                process,
                timeline::millis,
                inputs -> {},
                (part, why) -> failed(why));
        this.status = replica.view().status();
        this.mailbox = loop.mailbox();
        this.storage = new PeerStorage(process, mailbox, random, recovered, disk.states());
        this.listener = new ClientListener(
                FrontServices.of(mailbox, clients, ClientLimits.DEFAULT, Operators.NONE),
                new PeerMeters(new CompositeMeterRegistry(), id.value()),
                useNative -> process);
        loop.start(this::perform);
        process.after(random.nextLong(TICK_NANOS), this::tick);
    }

    PeerId id() {
        return id;
    }

    VirtualLoop process() {
        return process;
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

    /** Accepts a client connection. If it fails before the SETUP frame, the channel is simply closed. */
    void accept(WireChannel channel) {
        listener.accept(channel, channel.begin()).subscribe(null, ended -> channel.hangUp());
    }

    private void tick() {
        mailbox.tick();
        process.after(TICK_NANOS, this::tick);
    }

    private void perform(List<ReplicaEffect> effects) {
        for (ReplicaEffect effect : effects) {
            effect.handledBy(this);
        }
        clients.endOfBatch();
    }

    private void failed(Throwable why) {
        timeline.fail(process.machine() + " has failed", why);
    }

    @Override
    public void onPersist(ReplicaEffect.Persist effect) {
        storage.append(effect.batch());
    }

    @Override
    public void onTrimJournal(ReplicaEffect.TrimJournal effect) {
        storage.trim(effect.zxid());
    }

    @Override
    public void onFlushRows(ReplicaEffect.FlushRows effect) {
        storage.fold(effect.delta());
    }

    @Override
    public void onReadChanges(ReplicaEffect.ReadChanges effect) {
        storage.readChanges(effect);
    }

    @Override
    public void onReadBlob(ReplicaEffect.ReadBlob effect) {
        storage.readValue(effect);
    }

    @Override
    public void onFetchBlobs(ReplicaEffect.FetchBlobs effect) {
        throw new IllegalStateException("Files in memory are never damaged: " + effect);
    }

    @Override
    public void onDeclareBlobsLost(ReplicaEffect.DeclareBlobsLost effect) {
        throw new IllegalStateException("Files in memory are never damaged: " + effect);
    }

    @Override
    public void onEntriesForgotten(ReplicaEffect.EntriesForgotten effect) {
        storage.entriesForgotten(effect.upTo());
    }

    @Override
    public void onStateTransfer(ReplicaEffect.StateTransfer effect) {
        if (effect.step() instanceof Effect.InstallSnapshot) {
            timeline.note(process.machine() + " has installed a snapshot");
        }
        storage.transfer(effect, link -> {
            ReplicaHost partner = mesh.partner(this, link);
            return partner == null ? null : partner.storage;
        });
    }

    @Override
    public void onSendFrame(ReplicaEffect.SendFrame effect) {
        mesh.send(this, effect);
    }

    @Override
    public void onDisconnect(ReplicaEffect.Disconnect effect) {
        mesh.disconnect(this, effect.link());
    }

    @Override
    public void onReply(ReplicaEffect.Reply effect) {
        effect.handle().deliver(effect.reply(), effect.reply().zxid());
    }

    @Override
    public void onEmit(ReplicaEffect.Emit effect) {
        clients.emit(effect.connection(), effect.subscription(), effect.items());
    }

    @Override
    public void onEndSubscription(ReplicaEffect.EndSubscription effect) {
        clients.end(effect.subscription(), effect.why());
    }

    @Override
    public void onCloseConnection(ReplicaEffect.CloseConnection effect) {
        clients.close(effect.connection(), effect.reason());
    }

    @Override
    public void onStatusChanged(ReplicaEffect.StatusChanged effect) {
        boolean led = leads();
        status = effect.status();
        if (leads() && !led) {
            timeline.note(process.machine() + " leads");
        }
    }

    @Override
    public void onSessionExpired(ReplicaEffect.SessionExpired effect) {
        timeline.note(effect.session() + " expires");
    }

    @Override
    public void onDefect(ReplicaEffect.Defect effect) {
        failed(effect.defect());
    }

    @Override
    public void onStateDiverged(ReplicaEffect.StateDiverged effect) {
        failed(new IllegalStateException(effect.toString()));
    }

    @Override
    public void onStatesDiffer(ReplicaEffect.StatesDiffer effect) {
        failed(new IllegalStateException(effect.toString()));
    }

    // The remaining effects concern logging, ZooKeeper clients, upgrades, membership changes and graceful shutdown,
    // none of which is simulated.

    @Override
    public void onAppliedUpTo(ReplicaEffect.AppliedUpTo effect) {}

    @Override
    public void onSynchronized(ReplicaEffect.Synchronized effect) {}

    @Override
    public void onWouldRefuse(ReplicaEffect.WouldRefuse effect) {}

    @Override
    public void onQuotaReached(ReplicaEffect.QuotaReached effect) {}

    @Override
    public void onLimitReached(ReplicaEffect.LimitReached effect) {}

    @Override
    public void onFifoReply(ReplicaEffect.FifoReply effect) {}

    @Override
    public void onSendEvents(ReplicaEffect.SendEvents effect) {}

    @Override
    public void onVersionNeeded(ReplicaEffect.VersionNeeded effect) {}

    @Override
    public void onMembersChanged(ReplicaEffect.MembersChanged effect) {}

    @Override
    public void onPeersWanted(ReplicaEffect.PeersWanted effect) {}

    @Override
    public void onReadyToStop(ReplicaEffect.ReadyToStop effect) {}
}
