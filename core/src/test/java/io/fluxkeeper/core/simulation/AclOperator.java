package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.simulation.check.Model;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an operator who grants and revokes read access while guests read at all peers. Once a revocation is
 * acknowledged, no peer may show the znode to a guest. The operator also creates TTL znodes. Other runs do not
 * enforce ACLs.
 */
final class AclOperator {
    private static final List<Identity> OPERATOR = List.of(Identity.SUPER);
    private static final List<Identity> GUESTS =
            List.of(new Identity("digest", "anna:x"), new Identity("digest", "bert:x"), new Identity("sasl", "carl"));
    private static final int ZNODES = 3;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean atWork;

    /** The last change acknowledged to the operator; guests know this zxid. */
    private Zxid changed = Zxid.ZERO;

    /** The most recent TTL znode; null if there is none yet. */
    private @Nullable ZnodePath living;

    private long values;
    private int refusals;

    AclOperator(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 43);
        this.atWork = simulation.has(Scenario.ACLS);
    }

    /** In a run with an upgrade, ACLs are enforced from the raise of the semantics version on. */
    boolean enforcesFromTheStart() {
        return atWork && !simulation.has(Scenario.UPGRADES);
    }

    /** The number of reads denied. */
    int refusals() {
        return refusals;
    }

    EnsembleSettings founding(EnsembleSettings settings) {
        return enforcesFromTheStart() ? settings.with(new TreeMap<>(Map.of("enforceAcls", 1L))) : settings;
    }

    void tick() {
        if (!atWork
                || !simulation.operator().isRaised()
                || simulation.acceptedLoss().isParted()) {
            return;
        }
        if (!simulation.isHealing() && random.nextInt(6) == 0) {
            ask(OPERATOR, new ClientRequest.Multi(change(), null));
        }
        if (!simulation.isHealing() && living != null && random.nextInt(8) == 0) {
            ask(OPERATOR, new ClientRequest.SetData(living, null, -1, null)); // at about the time it expires
        }
        if (random.nextInt(3) == 0) {
            read();
        }
        if (!simulation.isHealing() && random.nextInt(12) == 0) {
            ask(anybody(), new ClientRequest.Multi(tries(), null));
        }
    }

    // ---- the operator

    private List<Operation> change() {
        ZnodePath path = ZnodePath.of("/s" + random.nextInt(ZNODES));
        byte[] value = simulation.hasLargeValues() ? LargeValues.of(++values) : new byte[] {(byte) ++values};
        return switch (random.nextInt(8)) {
            case 0 -> List.of(new Operation.Create(path.value(), value, CreateMode.PERSISTENT, acl()));
            case 1 -> List.of(new Operation.Delete(path, -1));
            case 2, 3 -> List.of(new Operation.SetAcl(path, acl(), -1));
            case 4 -> List.of(new Operation.SetAcl(path, acl(), -1), new Operation.SetData(path, value, -1));
            case 5 -> List.of(new Operation.SetData(path, value, -1), new Operation.SetAcl(path, acl(), -1));
            case 6 -> List.of(new Operation.SetData(path, value, -1));
            default -> {
                long ttl = 1L + random.nextInt(100 * Simulation.TICK);
                yield List.of(new Operation.Create("/t", value, CreateMode.PERSISTENT_SEQUENTIAL, acl(), ttl));
            }
        };
    }

    private @Nullable List<Acl> acl() {
        if (random.nextInt(5) == 0) {
            return null;
        }
        List<Acl> acl = new ArrayList<>();
        acl.add(new Acl(2 * (1 + random.nextInt(Acl.ALL / 2)), Identity.ANYONE)); // anything but READ
        GUESTS.stream().filter(guest -> random.nextInt(3) == 0).forEach(guest -> acl.add(new Acl(Acl.READ, guest)));
        return acl;
    }

    // ---- the guests

    /** Some guests pass the zxid of the operator's last change; others ask for the latest state. */
    private void read() {
        ZnodePath top = ZnodePath.of("/s" + random.nextInt(ZNODES));
        ZnodePath path = random.nextInt(3) == 0 ? top.child("x") : top;
        boolean linearizable = random.nextInt(3) == 0;
        ReadStamp stamp = new ReadStamp(null, 0, linearizable ? null : changed, linearizable);
        ask(
                anybody(),
                switch (random.nextInt(3)) {
                    case 0 -> new ClientRequest.Exists(path, stamp);
                    case 1 -> new ClientRequest.Children(path, null, null, stamp);
                    default -> new ClientRequest.GetData(path, stamp);
                });
    }

    private List<Identity> anybody() {
        return random.nextInt(4) == 0 ? List.of() : List.of(GUESTS.get(random.nextInt(GUESTS.size())));
    }

    /** Operations for which a guest may lack permission. */
    private List<Operation> tries() {
        ZnodePath path = ZnodePath.of("/s" + random.nextInt(ZNODES));
        Operation set = new Operation.SetData(path, new byte[] {(byte) ++values}, random.nextInt(5) - 1);
        return switch (random.nextInt(8)) {
            case 5 -> List.of(new Operation.Delete(path, -1));
            case 6 -> List.of(new RecipeOperation.Put(path.child("x"), new byte[] {(byte) ++values}));
            case 7 -> List.of(new Operation.Create(path.child("x").value(), null, CreateMode.PERSISTENT, null));
            case 0 -> List.of(set);
            case 1 -> List.of(new Operation.Check(ZnodePath.ROOT, -1), set);
            case 2 -> List.of(new Operation.Delete(path.child("x"), -1));
            default -> List.of(new Operation.Create(path.child("x").value(), null, CreateMode.PERSISTENT, acl()));
        };
    }

    /** @param before the last change acknowledged to the operator when the request was sent */
    private record Asked(AclOperator permissions, List<Identity> who, ClientRequest request, Zxid before)
            implements ReplyHandle {
        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            permissions.answered(this, reply);
        }
    }

    private void ask(List<Identity> who, ClientRequest request) {
        List<SimulatedPeer> up = simulation.peersUp();
        if (!up.isEmpty()) {
            Asked asked = new Asked(this, who, request, changed);
            up.get(random.nextInt(up.size())).take(new ReplicaInput.Requested(0, asked, request, new byte[0], who));
        }
    }

    private void answered(Asked asked, ServerReply reply) {
        if (simulation.acceptedLoss().isParted()) {
            return; // like the clients, the guests stop where the model does
        }
        simulation.trace().event("guest", reply.zxid().value(), () -> asked.who + " " + asked.request + " -> " + reply);
        ErrorCode refused = reply instanceof Refused why ? why.code() : null;
        if (refused != null && (refused.next() != ErrorCode.Next.NOT_APPLIED || refused == ErrorCode.TREE_FULL)) {
            return; // a transient or peer-specific error
        }
        if (asked.request instanceof ClientRequest.ReadRequest read) {
            shown(asked, read, reply);
        } else if (refused == null || !simulation.model().lastRaise().isAfter(reply.zxid())) {
            // A peer that has not yet applied the raise refuses some writes without logging them.
            changed = Zxid.max(changed, reply.zxid());
            if (reply instanceof ServerReply.MultiDone done
                    && done.results().get(0) instanceof OperationResult.Created created
                    && created.path().value().startsWith("/t")) {
                living = created.path();
            }
            Model.Executed executed = simulation.model().at(reply.zxid());
            if (executed == null || executed.refusal() != refused) {
                throw new Violation("permissions", "%s was answered %s, and the model says %s", asked, reply, executed);
            }
            requireInherited(asked, reply);
        }
    }

    /** The model executes the log, so it cannot see whether a peer has logged a create as one that inherits. */
    private void requireInherited(Asked asked, ServerReply reply) {
        if (reply instanceof ServerReply.MultiDone done
                && done.results().get(0) instanceof OperationResult.Created created
                && isRestricted(Objects.requireNonNull(created.path().parent()), reply.zxid())
                && !isRestricted(created.path(), reply.zxid())) {
            throw new Violation("permissions", "%s has created an open znode below a closed one", asked);
        }
    }

    private boolean isRestricted(ZnodePath path, Zxid at) {
        return Objects.requireNonNull(simulation.model().node(path.value(), at)).acl() != null;
    }

    private void shown(Asked asked, ClientRequest.ReadRequest read, ServerReply reply) {
        Model model = simulation.model();
        Model.Node node = model.node(Objects.requireNonNull(read.subject()).value(), reply.zxid());
        boolean open = node == null || model.access(asked.who).may(node.acl(), Acl.READ);
        boolean denied = reply instanceof Refused refused && refused.code() == ErrorCode.NO_AUTH;
        refusals += denied ? 1 : 0;
        if (asked.before.isAfter(reply.zxid()) || open == denied || open && !isAsItWas(node, reply)) {
            throw new Violation(
                    "permissions", "%s was answered %s; known was %s, and it was %s", asked, reply, asked.before, node);
        }
    }

    private static boolean isAsItWas(Model.@Nullable Node node, ServerReply reply) {
        if (reply instanceof ServerReply.Data data) {
            return node != null && node.stat().equals(data.stat()) && Arrays.equals(node.data(), data.data());
        } else if (reply instanceof ServerReply.Existence existence) {
            return Objects.equals(node == null ? null : node.stat(), existence.stat());
        }
        return reply instanceof ServerReply.ChildNames names
                ? node != null && node.stat().equals(names.stat())
                : node == null;
    }
}
