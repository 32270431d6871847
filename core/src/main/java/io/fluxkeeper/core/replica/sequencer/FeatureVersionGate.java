package io.fluxkeeper.core.replica.sequencer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gates features during rolling upgrades, so that no peer receives an entry it cannot apply. The leader raises the
 * semantics version only while every configured peer is connected and supports the new version. Once a peer has logged
 * an entry that requires the new version, it disconnects from all peers that do not support that version. It does not
 * wait for the entry to commit.
 */
public final class FeatureVersionGate {
    private record Linked(long link, int supportedVersion) {}

    private final ReplicaContext context;

    /** The newest version that this peer's release supports. */
    private final int supported;

    /** Drops the unsent messages of a link. */
    private final ObjLongConsumer<PeerId> dropUnsent;

    private final Map<PeerId, Linked> linked = new TreeMap<>();

    /** The semantics version required to read this peer's log and state. Never decreases. */
    private int needed;

    /** The value of {@link #needed} last reported to the host. */
    private int reported = SemanticsVersion.FOUNDING;

    /** @param needed the semantics version required by the log and the state at startup */
    public FeatureVersionGate(ReplicaContext context, int needed, ObjLongConsumer<PeerId> dropUnsent) {
        this.context = context;
        this.supported = context.state.supportedVersion();
        this.needed = needed;
        this.dropUnsent = dropUnsent;
    }

    public int needed() {
        return needed;
    }

    /**
     * Registers a new link, or closes it if the peer's release is too old.
     *
     * @return false if the link is being closed; no other component may use it then
     */
    public boolean linkUp(PeerId peer, long link, int supportedVersion, List<ReplicaEffect> effects) {
        if (supportedVersion < requiredOfPeers()) {
            effects.add(new ReplicaEffect.Disconnect(peer, link, tooOld(peer, supportedVersion)));
            return false;
        }
        linked.put(peer, new Linked(link, supportedVersion));
        return true;
    }

    public void linkDown(PeerId peer, long link) {
        Linked of = linked.get(peer);
        if (of != null && of.link == link) {
            linked.remove(peer);
        }
    }

    private int requiredOfPeers() {
        return Math.max(needed, SemanticsVersion.OLDEST_SERVED);
    }

    /** What the operator must do if that leader does not raise an old state by itself; otherwise null. */
    public @Nullable String adviceOnRaise(@Nullable PeerId leader) {
        Linked of = leader == null ? null : linked.get(leader);
        return of == null || of.supportedVersion > SemanticsVersion.OLDEST_SERVED
                ? null
                : "clients are served only from semantics version " + SemanticsVersion.OLDEST_SERVED
                        + " on: upgrade the leader, peer " + leader;
    }

    /** The newest version that this peer and all connected peers support. */
    int supportedByLinkedPeers() {
        return linked.values().stream().mapToInt(Linked::supportedVersion).reduce(supported, Math::min);
    }

    /** Raises the required semantics version to that of a newly installed snapshot. */
    public void stateReplaced(List<ReplicaEffect> effects) {
        need(context.state.semanticsVersion(), effects);
    }

    /**
     * Raises the required semantics version if this new journal record needs a higher version. Call before any message
     * about the record is sent, so that peers too old for the record are disconnected first.
     */
    public void logged(DurableRecord record, List<ReplicaEffect> effects) {
        byte[] payload = record instanceof DurableRecord.Append append
                ? append.entry().payload()
                : record instanceof DurableRecord.Accepted accepted ? accepted.payload() : null;
        if (payload != null) {
            need(TransactionCodec.semanticsVersionOf(payload), effects);
        }
    }

    private void need(int version, List<ReplicaEffect> effects) {
        if (version <= needed) {
            return;
        }
        needed = version;
        linked.forEach((peer, of) -> {
            if (of.supportedVersion < version) {
                dropUnsent.accept(peer, of.link);
                effects.add(new ReplicaEffect.Disconnect(peer, of.link, tooOld(peer, of.supportedVersion)));
            }
        });
    }

    /**
     * Reports the required semantics version to the host. The host can then reject a peer that is too old during the
     * handshake, and tell that peer why.
     */
    public void endOfBatch(List<ReplicaEffect> effects) {
        if (reported != needed) {
            reported = needed;
            effects.add(new ReplicaEffect.VersionNeeded(needed));
        }
    }

    private String tooOld(PeerId peer, int supportedVersion) {
        return "peer " + peer + " supports only semantics version " + supportedVersion + ", but this ensemble needs "
                + requiredOfPeers() + ": upgrade that peer";
    }

    /** On the leader: returns why the transaction must not be proposed; null if it may be. */
    public LeaderSequencer.@Nullable ProposalRejection checkPropose(EncodedTransaction encoded) {
        if (encoded.isClientRequest()) {
            return null;
        }
        String why;
        try {
            Transaction.Body body = encoded.decode().body();
            why = body instanceof Transaction.ChangeSettings change
                    ? checkSettingsChange(change)
                    : "the leader does not accept this transaction type from clients";
        } catch (MalformedBytesException unknown) {
            why = "the leader, peer " + self() + ", cannot decode the request (" + unknown.getMessage()
                    + "): upgrade the leader";
        }
        return why == null ? null : new LeaderSequencer.ProposalRejection(ErrorCode.UNIMPLEMENTED, 0, why);
    }

    private @Nullable String checkSettingsChange(Transaction.ChangeSettings change) {
        int version = change.semanticsVersion();
        if (version <= context.state.semanticsVersion()) {
            return null;
        }
        for (PeerSupport peer : peers()) {
            if (peer.supportedVersion == null) {
                return "peer " + peer.peer + " is not connected to the leader, peer " + self()
                        + ". All peers must be connected to confirm that they support semantics version " + version;
            }
            if (peer.supportedVersion < version) {
                return "peer " + peer.peer + " supports semantics versions up to " + peer.supportedVersion + ", not "
                        + version + ": upgrade it first";
            }
        }
        return null;
    }

    private PeerId self() {
        return context.config.ensemble().self();
    }

    private record PeerSupport(PeerId peer, @Nullable Integer supportedVersion) {}

    private List<PeerSupport> peers() {
        List<PeerSupport> peers = new ArrayList<>();
        for (PeerId peer : context.config.ensemble().peers()) {
            Linked of = linked.get(peer);
            Integer others = of == null ? null : of.supportedVersion;
            peers.add(new PeerSupport(peer, peer.equals(self()) ? Integer.valueOf(supported) : others));
        }
        return peers;
    }

    /** Builds the response that lists the settings and, where known, the version that each peer supports. */
    public ServerReply.Settings toReply() {
        List<ServerReply.PeerVersion> peers = new ArrayList<>();
        peers().forEach(peer -> peers.add(new ServerReply.PeerVersion(peer.peer, peer.supportedVersion)));
        List<ServerReply.SettingValue> settings = new ArrayList<>();
        context.state.settings().byName().forEach((name, value) -> settings.add(valueOf(name, value)));
        return new ServerReply.Settings(context.state.applied(), settings, peers);
    }

    private ServerReply.SettingValue valueOf(String name, long value) {
        SettingDefinition setting = SettingDefinition.named(name);
        if (name.equals(SemanticsVersion.SETTING)) {
            long possible = peers().stream()
                    .mapToLong(peer -> peer.supportedVersion == null ? value : peer.supportedVersion)
                    .min()
                    .orElse(value);
            return possible > value
                    ? new ServerReply.SettingValue(name, value, value, possible)
                    : new ServerReply.SettingValue(name, value, null, null);
        }
        return setting != null && setting.isChangeable()
                ? new ServerReply.SettingValue(name, value, setting.min(), setting.max())
                : new ServerReply.SettingValue(name, value, null, null);
    }
}
