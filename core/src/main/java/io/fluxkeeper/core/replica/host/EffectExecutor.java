package io.fluxkeeper.core.replica.host;

import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import java.util.List;
import java.util.function.Consumer;

/** Performs a replica's effects in order, on the replica thread. It only delegates, and never blocks. */
public final class EffectExecutor implements Consumer<List<ReplicaEffect>> {
    private final PeerPort peers;
    private final ClientPort clients;
    private final StoragePort storage;
    private final ReplicaListener listener;
    private final Dispatcher dispatcher = new Dispatcher();

    public EffectExecutor(PeerPort peers, ClientPort clients, StoragePort storage, ReplicaListener listener) {
        this.peers = peers;
        this.clients = clients;
        this.storage = storage;
        this.listener = listener;
    }

    @Override
    public void accept(List<ReplicaEffect> effects) {
        for (ReplicaEffect effect : effects) {
            perform(effect);
        }
        clients.endOfBatch();
    }

    /** Performs one effect without ending the batch, so that a simulation can crash between two effects. */
    public void perform(ReplicaEffect effect) {
        effect.handledBy(dispatcher);
    }

    private final class Dispatcher implements ReplicaEffect.Handler {
        @Override
        public void onPersist(ReplicaEffect.Persist effect) {
            storage.append(effect.batch());
        }

        @Override
        public void onSendFrame(ReplicaEffect.SendFrame effect) {
            peers.send(effect);
        }

        @Override
        public void onDisconnect(ReplicaEffect.Disconnect effect) {
            peers.disconnect(effect.peer(), effect.link(), effect.reason());
        }

        @Override
        public void onVersionNeeded(ReplicaEffect.VersionNeeded effect) {
            peers.requireVersion(effect.semanticsVersion());
        }

        @Override
        public void onReply(ReplicaEffect.Reply effect) {
            effect.handle().deliver(effect.reply(), effect.reply().zxid());
        }

        @Override
        public void onFifoReply(ReplicaEffect.FifoReply effect) {
            effect.handle().deliver(effect.reply(), effect.applied());
        }

        @Override
        public void onSendEvents(ReplicaEffect.SendEvents effect) {
            clients.events(effect.connection(), effect.events());
        }

        @Override
        public void onEmit(ReplicaEffect.Emit effect) {
            clients.emit(effect.connection(), effect.subscription(), effect.items());
        }

        @Override
        public void onReadChanges(ReplicaEffect.ReadChanges effect) {
            storage.readChanges(effect);
        }

        @Override
        public void onReadBlob(ReplicaEffect.ReadBlob effect) {
            storage.readBlob(effect);
        }

        @Override
        public void onFetchBlobs(ReplicaEffect.FetchBlobs effect) {
            peers.fetchValues(effect);
        }

        @Override
        public void onDeclareBlobsLost(ReplicaEffect.DeclareBlobsLost effect) {
            storage.declareBlobsLost(effect);
        }

        @Override
        public void onEntriesForgotten(ReplicaEffect.EntriesForgotten effect) {
            storage.entriesForgotten(effect.upTo());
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
        public void onCloseAllConnections(ReplicaEffect.CloseAllConnections effect) {
            clients.disconnectAll(effect.reason());
        }

        @Override
        public void onAppliedUpTo(ReplicaEffect.AppliedUpTo effect) {
            storage.committed(effect.zxid());
            listener.applied(effect.zxid());
        }

        @Override
        public void onFlushRows(ReplicaEffect.FlushRows effect) {
            storage.applyDelta(effect.delta());
        }

        @Override
        public void onRewriteRows(ReplicaEffect.RewriteRows effect) {
            storage.rewriteRows(effect.slice());
        }

        @Override
        public void onErasePurged(ReplicaEffect.ErasePurged effect) {
            storage.erasePurged(effect.request());
        }

        @Override
        public void onRecoverSpace(ReplicaEffect.RecoverSpace effect) {
            storage.recoverSpace();
        }

        @Override
        public void onStateTransfer(ReplicaEffect.StateTransfer effect) {
            peers.stateTransfer(effect);
        }

        @Override
        public void onLoadState(ReplicaEffect.LoadState effect) {
            storage.loadState();
        }

        @Override
        public void onTrimJournal(ReplicaEffect.TrimJournal effect) {
            storage.trim(effect.zxid());
        }

        @Override
        public void onStatusChanged(ReplicaEffect.StatusChanged effect) {
            listener.statusChanged(effect.status());
            if (effect.status().serving()) {
                storage.serving(effect.status().role() == Role.FOLLOWING);
            }
        }

        @Override
        public void onSynchronized(ReplicaEffect.Synchronized effect) {
            listener.synchronizedWithLeader(effect.how());
        }

        @Override
        public void onMembersChanged(ReplicaEffect.MembersChanged effect) {
            listener.membersChanged(effect.members());
        }

        @Override
        public void onPeersWanted(ReplicaEffect.PeersWanted effect) {
            peers.linkWith(effect.peers());
        }

        @Override
        public void onDefect(ReplicaEffect.Defect effect) {
            listener.defect(effect.zxid(), effect.defect());
        }

        @Override
        public void onQuotaReached(ReplicaEffect.QuotaReached effect) {
            listener.quotaReached(effect.path(), effect.what());
        }

        @Override
        public void onWarning(ReplicaEffect.Warning effect) {
            listener.warn(effect.message());
        }

        @Override
        public void onSessionExpired(ReplicaEffect.SessionExpired effect) {
            listener.sessionExpired(effect.session(), effect.zxid());
        }

        @Override
        public void onWouldRefuse(ReplicaEffect.WouldRefuse effect) {
            listener.wouldRefuse(effect.who(), effect.what(), effect.first());
        }

        @Override
        public void onStateDiverged(ReplicaEffect.StateDiverged effect) {
            storage.distrustState(effect.zxid());
        }

        @Override
        public void onStatesDiffer(ReplicaEffect.StatesDiffer effect) {
            listener.statesDiffer(effect.zxid(), effect.peers());
        }

        @Override
        public void onReadyToStop(ReplicaEffect.ReadyToStop effect) {
            listener.readyToStop();
        }
    }
}
