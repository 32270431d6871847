package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One client connected to both ports of a peer, with fresh znodes for each attempt. */
final class AccessFixture {
    static final Identity USER = new Identity(Users.SCHEME, "dora");
    private static final long NATIVE = 1;
    private static final long LINE = 2;

    ZnodePath parent = ZnodePath.ROOT;

    /** A child of the parent that has no children. */
    ZnodePath znode = ZnodePath.ROOT;

    /** A child of the parent with the same ACL as the znode; its own child allows only its deletion. */
    ZnodePath branch = ZnodePath.ROOT;

    final SessionId session;

    private final ReplicaHarness peer;
    private final List<Identity> who;
    private final List<Object> asked = new ArrayList<>();
    private long lastNumber;
    private long lastCxid;
    private @Nullable List<Acl> znodeAcl;

    AccessFixture(List<Identity> who, boolean enforced) {
        this.who = who;
        Map<String, Long> settings =
                Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known(), "enforceAcls", enforced ? 1L : 0L);
        peer = new ReplicaHarness(EnsembleSettings.DEFAULT.with(new TreeMap<>(settings))).leads();
        happens(create(ZnodePath.of(Users.PATH), Users.ACL), create(ZnodePath.of(Users.pathOf(USER.id())), Users.ACL));
        ask(new FifoRequest.Connect(Zxid.ZERO, 10_000, null, new byte[16]));
        session = ((ServerReply.SessionOpened) ask(new ClientRequest.OpenSession(10_000, null, null, null))).session();
    }

    /** Sets up the next attempt. */
    AccessFixture with(@Nullable List<Acl> ofParent, @Nullable List<Acl> ofZnode) {
        parent = ZnodePath.of("/p" + ++lastNumber);
        znode = parent.child("z");
        znodeAcl = ofZnode;
        branch = parent.child("branch");
        happens(
                create(parent, ofParent),
                create(znode, ofZnode),
                create(branch, ofZnode),
                create(branch.child("leaf"), List.of(new Acl(Acl.DELETE, Identity.ANYONE))));
        peer.forgetEffects();
        return this;
    }

    private static Operation create(ZnodePath path, @Nullable List<Acl> acl) {
        return new Operation.Create(path.value(), null, CreateMode.PERSISTENT, acl);
    }

    /** Applies operations as if an operator had sent them to another peer. */
    void happens(Operation... operations) {
        peer.deliver(StateHarness.transaction(
                0, new Transaction.Write(null, 0, true, List.of(operations), List.of(Identity.SUPER))));
    }

    ServerReply ask(ClientRequest request) {
        ReplicaHarness.Call call = new ReplicaHarness.Call("" + ++lastNumber);
        return answer(request, call, new ReplicaInput.Requested(NATIVE, call, request, new byte[16], who));
    }

    ServerReply ask(FifoRequest request) {
        ReplicaHarness.Call call = new ReplicaHarness.Call("" + ++lastNumber);
        return answer(request, call, new ReplicaInput.FifoRequested(LINE, call, request, who));
    }

    private ServerReply answer(Object request, ReplicaHarness.Call call, ReplicaInput input) {
        asked.add(request);
        peer.drain(input).deliverAll();
        return Stream.concat(
                        peer.asked(ReplicaEffect.Reply.class).stream()
                                .filter(reply -> reply.handle().equals(call))
                                .map(ReplicaEffect.Reply::reply),
                        peer.asked(ReplicaEffect.FifoReply.class).stream()
                                .filter(reply -> reply.handle().equals(call))
                                .map(ReplicaEffect.FifoReply::reply))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no answer to " + request));
    }

    /** Whether the request succeeded; any error other than a denied permission fails the test. */
    static boolean isGranted(ServerReply reply) {
        if (reply instanceof ServerReply.Refused refused) {
            assertThat(refused.code()).as(refused.message()).isEqualTo(ErrorCode.NO_AUTH);
        }
        return !(reply instanceof ServerReply.Refused);
    }

    /** Whether the stream delivers an item for the znode after these operations. */
    boolean shows(ClientRequest.StreamRequest request, Operation... operations) {
        long id = ++lastNumber;
        asked.add(request);
        peer.drain(new ReplicaInput.Subscribed(NATIVE, id, request, who), new ReplicaInput.Demanded(id, 100));
        Stream.of(operations).forEach(this::happens);
        peer.drain(new ReplicaInput.Cancelled(id));
        return peer.asked(ReplicaEffect.Emit.class).stream()
                .flatMap(emit -> emit.items().stream())
                .anyMatch(item -> item instanceof WatchItem.Present present
                                && present.path().equals(znode)
                        || item instanceof WatchItem.Changed changed
                                && changed.path().equals(znode));
    }

    /** Gives another znode the ACL that this attempt has for {@link #znode}. */
    void restrict(ZnodePath path) {
        happens(new Operation.SetAcl(path, znodeAcl, -1));
    }

    WriteStamp nextStamp() {
        lastCxid++;
        return new WriteStamp(session, lastCxid, lastCxid - 1);
    }

    ServerReply write(Operation... operations) {
        return ask(new ClientRequest.Multi(List.of(operations), nextStamp()));
    }

    /** Whether the stream's first two items include one of this type. Submits the stream's write, as a server does. */
    boolean delivers(RecipeRequest request, Class<? extends RecipeItem> type) {
        long id = ++lastNumber;
        asked.add(request);
        peer.drain(new ReplicaInput.Subscribed(NATIVE, id, request, who), new ReplicaInput.Demanded(id, 2));
        boolean written = request.stamp() == null
                || isGranted(ask(new ClientRequest.Multi(request.operations(), request.stamp())));
        peer.drain().deliverAll();
        peer.drain(new ReplicaInput.Cancelled(id));
        List<WatchItem> items = peer.asked(ReplicaEffect.Emit.class).stream()
                .flatMap(emit -> emit.items().stream())
                .toList();
        assertThat(written || items.isEmpty())
                .as("a rejected stream has no items")
                .isTrue();
        return items.stream().anyMatch(type::isInstance);
    }

    /** Whether a ZooKeeper client receives any event after these operations. */
    boolean tells(FifoRequest request, Operation... operations) {
        assertThat(isGranted(ask(request))).isTrue();
        Stream.of(operations).forEach(this::happens);
        return !peer.asked(ReplicaEffect.SendEvents.class).isEmpty();
    }

    /** Whether the ACL dry run has counted a denial in this attempt. */
    boolean wouldRefuse() {
        return !peer.asked(ReplicaEffect.WouldRefuse.class).isEmpty();
    }

    /** The classes and options of all requests so far and of their parts. */
    Set<Object> kinds() {
        List<Object> parts = new ArrayList<>(asked);
        for (Object request : asked) {
            if (request instanceof ClientRequest.TreeWrite write) {
                parts.addAll(write.operations());
            } else if (request instanceof ClientRequest.When when) {
                parts.addAll(when.when());
            } else if (request instanceof ClientRequest.MultiRead several) {
                parts.addAll(several.reads());
            }
        }
        Set<Object> kinds = new HashSet<>();
        for (Object part : parts) {
            kinds.add(part.getClass());
            if (part instanceof Operation.Create create && create.options() != null) {
                kinds.addAll(create.options());
            }
        }
        return kinds;
    }
}
