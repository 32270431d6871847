package io.fluxkeeper.core.replica.sequencer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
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
import io.fluxkeeper.core.tree.ReservedPaths;
import io.fluxkeeper.core.znode.QuotaPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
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
    private static final String HOW_TO_RAISE = "`fluxkeeper settings " + SemanticsVersion.SETTING + "="
            + SemanticsVersion.CHANGEABLE_SETTINGS
            + "` raises the version irreversibly: older releases can then no longer read the data";

    private record Linked(long link, int supportedVersion) {}

    private final ReplicaContext context;

    /** Drops the unsent messages of a link. */
    private final ObjLongConsumer<PeerId> dropUnsent;

    private final Map<PeerId, Linked> linked = new TreeMap<>();

    /** The semantics version required to read this peer's log and state. Never decreases. */
    private int needed;

    /** The value of {@link #needed} last reported to the host. */
    private int reported = SemanticsVersion.FOUNDING;

    /** Whether this peer is the first leader of a new ensemble and has not raised the semantics version yet. */
    private boolean bootstrapping;

    /** @param needed the semantics version required by the log and the state at startup */
    public FeatureVersionGate(ReplicaContext context, int needed, ObjLongConsumer<PeerId> dropUnsent) {
        this.context = context;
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
        if (supportedVersion < needed) {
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

    /** Whether the release of any connected peer lacks the version. */
    public boolean hasPeerBefore(int version) {
        return linked.values().stream().anyMatch(of -> of.supportedVersion < version);
    }

    /** Whether that peer is connected, and its release supports the version. */
    public boolean supports(@Nullable PeerId peer, int version) {
        Linked of = peer == null ? null : linked.get(peer);
        return of != null && of.supportedVersion >= version;
    }

    /**
     * Called when this peer becomes leader.
     *
     * @param lastLogged the last zxid in this peer's log; zero if the ensemble is new
     */
    public void leading(Zxid lastLogged) {
        bootstrapping = context.config.upgradesNewEnsemble() && lastLogged.equals(Zxid.ZERO);
    }

    /** Raises the semantics version of a new ensemble once all its peers are connected. */
    public void tick(LeaderSequencer sequencer) {
        int newest = context.state.supportedVersion();
        if (bootstrapping && context.isLeading() && sequencer.isOpen(context.state) && checkUpgrade(newest) == null) {
            Transaction.Origin origin = context.ownOrigin();
            SortedMap<String, Long> changes = new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) newest));
            if (newest >= SemanticsVersion.ACCESS_CONTROL) {
                changes.put(
                        SettingDefinition.ENFORCE_ACLS, 1L); // safe: a new ensemble has no existing clients to break
            }
            Transaction.Body raise = new Transaction.ChangeSettings(changes);
            bootstrapping = sequencer.propose(
                            EncodedTransaction.of(origin, raise), context.nowMillis, context.state, context.effects)
                    == null;
        }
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
        if (payload != null && TransactionCodec.isNew(payload)) {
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
                + needed + ": upgrade that peer";
    }

    /** On a follower: returns an error if the leader is too old for the transaction; otherwise null. */
    public @Nullable String checkForward(EncodedTransaction encoded) {
        PeerId leader = context.status.leader();
        Linked of = leader == null ? null : linked.get(leader);
        return !encoded.isNew() || of != null && of.supportedVersion >= SemanticsVersion.CHANGEABLE_SETTINGS
                ? null
                : "the leader, peer " + leader + ", runs a release that cannot change settings: upgrade that peer";
    }

    /** On the leader: returns why the transaction must not be proposed; null if it may be. */
    public LeaderSequencer.@Nullable ProposalRejection checkPropose(EncodedTransaction encoded) {
        if (!encoded.isNew()) {
            return null;
        }
        String why;
        try {
            Transaction.Body body = encoded.decode().body();
            if (body instanceof Transaction.When || body instanceof Transaction.Claim) {
                return null; // the forwarding peer has already checked the semantics version
            }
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
        int currentVersion = context.state.semanticsVersion();
        if (!change.changes().containsKey(SemanticsVersion.SETTING)) {
            return currentVersion >= SemanticsVersion.CHANGEABLE_SETTINGS
                    ? null
                    : "changing settings requires semantics version " + SemanticsVersion.CHANGEABLE_SETTINGS
                            + ", but this ensemble is at version " + currentVersion + ": " + HOW_TO_RAISE;
        }
        if (change.semanticsVersion() <= currentVersion) {
            return null;
        }
        String why = checkUpgrade(change.semanticsVersion());
        return why == null ? checkDormantQuotas(currentVersion, change.semanticsVersion()) : why;
    }

    /**
     * Returns an error if a quota exists and the new semantics version would turn on quota enforcement; otherwise null.
     * The existing quota has never been enforced, and could suddenly cause writes to be rejected.
     */
    private @Nullable String checkDormantQuotas(int currentVersion, int version) {
        String limited = context.state.tree().quotas().anyPath();
        return limited == null || currentVersion >= SemanticsVersion.QUOTAS || version < SemanticsVersion.QUOTAS
                ? null
                : "the quota " + QuotaPaths.limits(limited) + " is not enforced yet, but semantics version "
                        + SemanticsVersion.QUOTAS + " would enforce it on " + limited
                        + ": delete the quota, raise the version, then set the quota again";
    }

    private @Nullable String checkUpgrade(int version) {
        String conflictingPath =
                ReservedPaths.findConflict(context.state.tree(), context.state.semanticsVersion(), version);
        if (conflictingPath != null) {
            return ReservedPaths.conflictMessage(conflictingPath);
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
            peers.add(new PeerSupport(
                    peer, peer.equals(self()) ? Integer.valueOf(context.state.supportedVersion()) : others));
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
        boolean canChange = context.state.semanticsVersion() >= SemanticsVersion.CHANGEABLE_SETTINGS;
        return canChange && setting != null && setting.isChangeable()
                ? new ServerReply.SettingValue(name, value, setting.min(), setting.max())
                : new ServerReply.SettingValue(name, value, null, null);
    }
}
