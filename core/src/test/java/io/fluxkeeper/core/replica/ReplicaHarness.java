package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.CheckpointBounds;
import io.fluxkeeper.core.replica.contract.PeerAccess;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** One replica on a scripted broadcast: the test decides when an entry is delivered and which peer leads. */
public final class ReplicaHarness {
    public static final PeerId SELF = new PeerId(1);
    public static final PeerId OTHER = new PeerId(2);
    public static final long EPOCH = 1;
    public static final long LINK = 7;
    public static final int TICK_MILLIS = 100;

    /** The newest semantics version, without enforced ACLs. */
    public static final EnsembleSettings SERVED = at(SemanticsVersion.known());

    /** A client's reply handle. */
    public record Call(String name) implements ReplyHandle {
        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            throw new AssertionError("tests read replies in the effects");
        }
    }

    private final Broadcast broadcast = new Broadcast();
    private final List<ReplicaEffect> effects = new ArrayList<>();
    private final Ensemble ensemble;
    private final StateMachine state;
    public final Replica replica;

    /** This peer's wall clock. */
    public long nowMillis;

    public ReplicaHarness() {
        this(SERVED);
    }

    public ReplicaHarness(EnsembleSettings settings) {
        this(settings, ReplicaConfig.Bounds.DEFAULT);
    }

    /** Creates a leader with this budget for unread responses. */
    public static ReplicaHarness withResponseBudget(long bytes) {
        ReplicaConfig.Bounds bounds = new ReplicaConfig.Bounds(
                20_000, 10_000, 100, 1_000, 8 << 20, 1_000, 20, 0, 1 << 20, 64 << 20, bytes, 1 << 20);
        return new ReplicaHarness(SERVED, bounds).readingBlobs().leads();
    }

    /** Creates a leader with the newest semantics version and ACLs enforced. */
    static ReplicaHarness withTreeOf(long treeBytesMax) {
        ReplicaConfig.Bounds bounds =
                new ReplicaConfig.Bounds(20_000, 10_000, 100, 1_000, 8 << 20, 1_000, 20, 0, 1 << 20, treeBytesMax);
        return new ReplicaHarness(newest(), bounds).leads();
    }

    /** Creates a replica that has no leader yet, and on which read-only mode is enabled. */
    static ReplicaHarness withReadOnlyMode() {
        return withReadOnlyMode(SERVED);
    }

    public static ReplicaHarness withReadOnlyMode(EnsembleSettings settings) {
        return new ReplicaHarness(settings, ReplicaConfig.Bounds.DEFAULT, new PeerAccess(false, false, true, true));
    }

    private ReplicaHarness(EnsembleSettings settings, ReplicaConfig.Bounds bounds) {
        this(settings, bounds, PeerAccess.DEFAULT);
    }

    ReplicaHarness(EnsembleSettings settings, ReplicaConfig.Bounds bounds, PeerAccess access) {
        this(settings, bounds, access, Map.of());
    }

    /** A leader at the newest semantics version that knows its own address. */
    public static ReplicaHarness leadingAt(String address) {
        return new ReplicaHarness(newest(), ReplicaConfig.Bounds.DEFAULT, PeerAccess.DEFAULT, Map.of(SELF, address))
                .leads();
    }

    public static EnsembleSettings at(long semanticsVersion) {
        return EnsembleSettings.DEFAULT.with(new TreeMap<>(Map.of(SemanticsVersion.SETTING, semanticsVersion)));
    }

    /** The newest semantics version, with ACLs enforced. */
    public static EnsembleSettings newest() {
        return EnsembleSettings.DEFAULT.with(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known(), "enforceAcls", 1L)));
    }

    private ReplicaHarness(
            EnsembleSettings settings, ReplicaConfig.Bounds bounds, PeerAccess access, Map<PeerId, String> addresses) {

        ensemble = new Ensemble(SELF, new TreeSet<>(Set.of(SELF, OTHER, new PeerId(3))), new TreeMap<>(addresses));
        ReplicaConfig config =
                new ReplicaConfig(ensemble, 1, TICK_MILLIS, bounds, "test", CheckpointBounds.DEFAULT, access);
        state = new StateMachine(settings);
        replica = new Replica(config, broadcast, state, 0);
        consensus(new Input.LinkUp(OTHER, LINK));
    }

    /** Sets the voter sets that consensus reports, and the voters that the member list asks for. */
    public void hasVoters(List<VoterSet> inUse, SortedSet<PeerId> wanted) {
        broadcast.voterSets = inUse;
        ensemble.adoptMemberList(wanted, new TreeMap<>());
    }

    /** Keeps the large entries from now on, and answers reads of their blobs. */
    public ReplicaHarness readingBlobs() {
        broadcast.keepsBlobs = true;
        return this;
    }

    public ReplicaHarness leads() {
        return is(Role.LEADING, SELF, 0);
    }

    public ReplicaHarness follows() {
        return is(Role.FOLLOWING, OTHER, LINK);
    }

    public ReplicaHarness looks() {
        broadcast.handingOver = false;
        return emitted(lost());
    }

    /** Starts a leader transfer: the broadcast rejects proposals until its status next changes. */
    ReplicaHarness handsOver() {
        broadcast.handingOver = true;
        return this;
    }

    /** The effect that reports the loss of the leader. */
    Effect lost() {
        broadcast.status = new Effect.Status(Role.LOOKING, Membership.FOUNDED, EPOCH, null, 0, false, null);
        return new Effect.StatusChanged(broadcast.status);
    }

    private ReplicaHarness is(Role role, PeerId leader, long link) {
        broadcast.status = new Effect.Status(role, Membership.FOUNDED, EPOCH, leader, link, true, null);
        return emitted(new Effect.StatusChanged(broadcast.status));
    }

    /** Handles these inputs, ends the batch, and completes any follow-up work. */
    public ReplicaHarness drain(ReplicaInput... inputs) {
        int first = effects.size();
        for (ReplicaInput input : inputs) {
            replica.handle(input, nowMillis, effects);
        }
        do {
            replica.endOfBatch(effects);
        } while ((broadcast.keepsBlobs && readBlobs(effects.subList(first, effects.size()))) || replica.hasMoreToDo());
        return this;
    }

    /** Answers the requested reads of blobs from the log, and returns whether there were any. */
    private boolean readBlobs(List<ReplicaEffect> fresh) {
        List<ReplicaEffect.ReadBlob> reads = fresh.stream()
                .filter(ReplicaEffect.ReadBlob.class::isInstance)
                .map(ReplicaEffect.ReadBlob.class::cast)
                .toList();
        fresh.removeIf(ReplicaEffect.ReadBlob.class::isInstance);
        for (ReplicaEffect.ReadBlob read : reads) {
            BlobRef blob = read.name();
            System.arraycopy(broadcast.blobEntries.get(blob.zxid()), blob.at(), read.into(), 0, blob.length());
            replica.handle(new ReplicaInput.BlobsRead(read.number()), nowMillis, effects);
        }
        return !reads.isEmpty();
    }

    public ReplicaHarness consensus(Input input) {
        return drain(new ReplicaInput.Consensus(input));
    }

    public ReplicaHarness ticks(int count) {
        for (int i = 0; i < count; i++) {
            consensus(new Input.Tick());
        }
        return this;
    }

    /** Makes the broadcast emit these effects on its next input. */
    public void broadcastEmits(Effect... emitted) {
        broadcast.next = to -> List.of(emitted).forEach(to::emit);
    }

    /** Limits the number of in-flight entries. */
    public void hasRoomFor(int entries) {
        broadcast.inFlightMax = entries;
    }

    /** Delivers the oldest proposal. */
    public Effect.Deliver deliverOldest() {
        return new Effect.Deliver(broadcast.proposed.remove());
    }

    /** A message to the other peer. */
    Effect send() {
        return new Effect.Send(OTHER, LINK, new ReplicaMessage.ReadIndexRequest(EPOCH, 1), Effect.When.NOW);
    }

    /** Makes the broadcast emit this effect now. */
    public ReplicaHarness emitted(Effect effect) {
        broadcastEmits(effect);
        return consensus(new Input.Persisted(++broadcast.batches));
    }

    /** Delivers everything proposed so far. */
    public ReplicaHarness deliverAll() {
        while (!broadcast.proposed.isEmpty()) {
            deliver(broadcast.proposed.poll());
        }
        return this;
    }

    /** Delivers a transaction proposed by another leader. */
    public Zxid deliver(Transaction transaction) {
        Zxid zxid = broadcast.nextZxid();
        deliver(broadcast.entry(zxid, TransactionCodec.encode(transaction)));
        return zxid;
    }

    private void deliver(ReplicatedEntry entry) {
        emitted(new Effect.Deliver(entry));
    }

    public StateMachine state() {
        return state;
    }

    public int proposed() {
        return broadcast.proposed.size();
    }

    public List<Transaction> proposals() {
        return broadcast.proposed.stream()
                .map(entry -> TransactionCodec.decode(entry.payload()))
                .toList();
    }

    /** Delivers the oldest entry and then handles one more input, in the same batch. */
    public ReplicaHarness deliverThen(ReplicaInput input) {
        ReplicatedEntry entry = broadcast.proposed.poll();
        broadcast.next = to -> to.emit(new Effect.Deliver(entry));
        return drain(new ReplicaInput.Consensus(new Input.Persisted(++broadcast.batches)), input);
    }

    /** Logs an entry proposed before this peer became leader; the peer accepts writes only after applying it. */
    public Zxid log(Transaction transaction) {
        Zxid zxid = broadcast.nextZxid();
        broadcast.proposed.add(broadcast.entry(zxid, TransactionCodec.encode(transaction)));
        return zxid;
    }

    public ReplicaInput from(ReplicaMessage message) {
        return new ReplicaInput.Consensus(new Input.Received(OTHER, LINK, message));
    }

    public static ReplicaInput asks(long connection, String name, ClientRequest request) {
        return new ReplicaInput.Requested(connection, new Call(name), request, new byte[16], List.of());
    }

    public static ClientRequest open() {
        return new ClientRequest.OpenSession(1_000, null, null, null);
    }

    public static ClientRequest create(String path, SessionId session, long cxid) {
        return new ClientRequest.Create(
                path, new byte[0], CreateMode.PERSISTENT, null, new WriteStamp(session, cxid, cxid - 1));
    }

    /** The single reply to that request; null if there is none yet. */
    public ServerReply reply(String name) {
        List<ServerReply> found = new ArrayList<>();
        for (ReplicaEffect effect : effects) {
            if (effect instanceof ReplicaEffect.Reply reply && reply.handle().equals(new Call(name))) {
                found.add(reply.reply());
            }
        }
        if (found.size() > 1) {
            throw new AssertionError(name + " was answered " + found);
        }
        return found.isEmpty() ? null : found.get(0);
    }

    /** Like {@link #reply}, but also clears all recorded effects; for tests with thousands of requests. */
    public ServerReply takeReply(String name) {
        ServerReply reply = reply(name);
        effects.clear();
        return reply;
    }

    public void forgetEffects() {
        effects.clear();
    }

    /** The emitted effects of that type. */
    public <T extends ReplicaEffect> List<T> asked(Class<T> type) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /** The messages of that type sent to the other peer. */
    public <T> List<T> told(Class<T> type) {
        List<T> found = new ArrayList<>();
        for (ReplicaEffect effect : effects) {
            if (effect instanceof ReplicaEffect.SendFrame frame) {
                frame.messages().stream()
                        .filter(type::isInstance)
                        .map(type::cast)
                        .forEach(found::add);
            }
        }
        return found;
    }

    /** Opens a session attached to that connection. */
    public SessionId session(long connection) {
        drain(asks(connection, "open on " + connection, open()));
        deliverAll();
        return ((ServerReply.SessionOpened) reply("open on " + connection)).session();
    }

    /** Confirms all pending read index requests, as a quorum would. */
    public ReplicaHarness proven() {
        Map<Long, Zxid> asked = Map.copyOf(broadcast.readIndexes);
        broadcast.readIndexes.clear();
        asked.forEach((token, zxid) -> emitted(new Effect.ReadIndexReady(token, zxid)));
        return this;
    }

    private static final class Broadcast implements AtomicBroadcast {
        final ArrayDeque<ReplicatedEntry> proposed = new ArrayDeque<>();
        final Map<Long, Zxid> readIndexes = new HashMap<>();
        final Map<Long, byte[]> blobEntries = new HashMap<>();
        Effect.Status status = new Effect.Status(Role.LOOKING, Membership.FOUNDED, EPOCH, null, 0, false, null);
        Consumer<Effects> next = to -> {};
        long batches;
        int inFlightMax = Integer.MAX_VALUE;
        boolean handingOver;
        boolean keepsBlobs;
        private List<VoterSet> voterSets = List.of();
        private long counter;
        private Zxid previous = Zxid.ZERO;
        private long chain = ChainHash.EMPTY;
        private boolean diskRoom = true;
        private boolean diskReserve = true;

        Zxid nextZxid() {
            return Zxid.of(EPOCH, ++counter);
        }

        ReplicatedEntry entry(Zxid zxid, byte[] payload) {
            ReplicatedEntry entry = ReplicatedEntry.after(previous, chain, zxid, payload);
            if (keepsBlobs && payload.length > BlobRef.LENGTH_MIN) {
                blobEntries.put(zxid.value(), payload);
            }
            previous = zxid;
            chain = entry.chain();
            return entry;
        }

        @Override
        public void handle(Input input, Effects effects) {
            if (input instanceof Input.DiskSpace disk) {
                diskRoom = disk.room() == DiskSpaceLevel.PLENTY;
                diskReserve = disk.room() != DiskSpaceLevel.NONE;
            }
            Consumer<Effects> now = next;
            next = to -> {};
            now.accept(effects);
        }

        @Override
        public boolean hasMoreToDo() {
            return false;
        }

        @Override
        public Availability availability() {
            if (status.role() != Role.LEADING) {
                return Availability.NOT_LEADING;
            }
            if (handingOver) {
                return Availability.HANDING_OVER;
            }
            return proposed.size() < inFlightMax ? Availability.READY : Availability.FULL;
        }

        @Override
        public boolean hasDiskSpace() {
            return diskRoom;
        }

        @Override
        public long highestOfQuorum(ToLongFunction<PeerId> value) {
            return voterSets.stream()
                    .map(set -> set.peers().stream().mapToLong(value).sorted().toArray())
                    .mapToLong(values -> values[(values.length - 1) / 2])
                    .min()
                    .orElse(-1);
        }

        @Override
        public boolean hasDiskReserve() {
            return diskReserve;
        }

        @Override
        public boolean transfersAllowWrites() {
            return true;
        }

        @Override
        public @Nullable Zxid propose(byte[] payload, Effects effects) {
            if (availability() != Availability.READY) {
                return null;
            }
            Zxid zxid = nextZxid();
            proposed.add(entry(zxid, payload));
            return zxid;
        }

        @Override
        public void requestReadIndex(long token, @Nullable PeerId follower, Effects effects) {
            readIndexes.put(token, previous);
        }

        @Override
        public Effect.Status status() {
            return status;
        }

        @Override
        public Zxid lastLogged() {
            return previous;
        }

        @Override
        public Zxid lastCommitted() {
            return previous;
        }

        @Override
        public @Nullable JointConfig members() {
            return null;
        }

        @Override
        public List<VoterSet> voterSetsInUse() {
            return voterSets;
        }

        @Override
        public long quorumHeardTick() {
            return Long.MAX_VALUE;
        }
    }
}
