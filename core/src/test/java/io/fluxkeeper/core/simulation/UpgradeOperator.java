package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.simulation.check.Model;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Starts the ensemble from an {@link OldLog}, simulates rolling upgrades from the last release and occasional downgrades, requests the
 * newest semantics version until it is enabled, and then changes settings. In all other runs, every peer has the newest release, the
 * newest semantics version applies from the start, and settings do not change.
 */
final class UpgradeOperator {
    private static final int PREVIOUS = SemanticsVersion.OLDEST_SERVED;
    private static final int NEWEST = SemanticsVersion.known();

    /** Ticks without a response after which the operator tries another peer. */
    private static final int PATIENCE_TICKS = 60;

    private static final long CONTAINER_CHECK_MILLIS = 20L * Simulation.TICK;

    /** The smallest undo log that an operator can set. */
    private static final long UNDO_BYTES_MAX = 64 << 10;

    /** The number of settings changes that must succeed after the fault phase. */
    private static final int CHANGES_WANTED = 2;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean atWork;
    private final OldLog oldLog;
    private final TreeMap<PeerId, Integer> programs = new TreeMap<>();
    private long askedAtTick = -PATIENCE_TICKS;
    private long lastAsked;
    private boolean raised;
    private int changedWhenHealed;

    private record Asked(UpgradeOperator operator, long number, ClientRequest.ChangeSettings request)
            implements ReplyHandle {
        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            operator.replied(this, reply);
        }
    }

    UpgradeOperator(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 31);
        this.atWork = simulation.has(Scenario.UPGRADES);
        this.oldLog = new OldLog(random.split());
    }

    /** Whether peers run different releases in this run. */
    boolean isAtWork() {
        return atWork;
    }

    /** The newest semantics version that the peer's release supports, as of its next start if it is down. */
    int knows(PeerId peer) {
        return atWork ? programs.getOrDefault(peer, PREVIOUS) : NEWEST;
    }

    /** Whether the operator knows that the newest semantics version applies, so that its features can be used. */
    boolean isRaised() {
        return !atWork || raised;
    }

    /** The undo log's size in a run that depends on it. */
    long undoBytesMax() {
        return atWork ? UNDO_BYTES_MAX : SimulationOptions.UNDO_BYTES_MAX;
    }

    /** The ensemble's initial semantics version. */
    int foundingVersion() {
        return atWork ? oldLog.version() : NEWEST;
    }

    OldLog oldLog() {
        return oldLog;
    }

    /** Upgrades a peer whose release was too old to open its data directory. */
    void startsANewerOne(PeerId peer) {
        programs.put(peer, NEWEST);
    }

    /** Runs one tick, in any phase. */
    void tick() {
        if (!atWork || simulation.acceptedLoss().isParted()) {
            return;
        }
        // In a mixed run, the operators who need the new version must have time left.
        if (simulation.allowsChanges() && random.nextInt(simulation.scenarios().areMixed() ? 15 : 40) == 0) {
            replaceOne();
        }
        if (!simulation.allowsChanges()) {
            upgradeRejectedPeers();
        }
        if (simulation.tick() - askedAtTick >= PATIENCE_TICKS && random.nextInt(5) == 0) {
            ask();
        }
    }

    /** The last release cannot join after the raise, and the other peers ask for its upgrade. */
    void upgradeRejectedPeers() {
        if (raised) {
            end();
        }
    }

    private void replaceOne() {
        List<SimulatedPeer> all = simulation.peers();
        SimulatedPeer peer = all.get(random.nextInt(all.size()));
        int next = random.nextInt(5) == 0 ? PREVIOUS : NEWEST;
        if (peer.isUp() && next != knows(peer.id)) {
            simulation.faults().crash(peer.id, false);
            programs.put(peer.id, next);
        }
    }

    /** Called when the fault phase ends; the remaining peers are then upgraded. */
    void end() {
        if (atWork) {
            for (PeerId peer : simulation.ids()) {
                if (knows(peer) != NEWEST) {
                    simulation.faults().crash(peer, false);
                    programs.put(peer, NEWEST);
                }
            }
        }
    }

    /** Whether the operator has completed its changes since the ensemble healed. */
    boolean isDone() {
        return !atWork || changedWhenHealed >= CHANGES_WANTED;
    }

    private void ask() {
        List<SimulatedPeer> able = simulation.peersUp().stream()
                .filter(peer -> !peer.isPaused() && knows(peer.id) == NEWEST)
                .toList();
        if (able.isEmpty()) {
            return;
        }
        askedAtTick = simulation.tick();
        Asked asked = new Asked(this, ++lastAsked, new ClientRequest.ChangeSettings(raised ? changes() : raise()));
        List<Identity> identities = List.of(Identity.SUPER);
        able.get(random.nextInt(able.size()))
                .take(new ReplicaInput.Requested(0, asked, asked.request, new byte[0], identities));
    }

    private Map<String, Long> raise() {
        Map<String, Long> raise = new TreeMap<>(
                Map.of(SemanticsVersion.SETTING, (long) NEWEST, "containerCheckMillis", CONTAINER_CHECK_MILLIS));
        boolean enforced = simulation.has(Scenario.ACLS)
                || simulation.model().access(List.of()).enforced();
        raise.put("enforceAcls", enforced ? 1L : 0L);
        if (simulation.has(Scenario.DAMAGE_WITHOUT_QUORUM)) {
            raise.put(SettingDefinition.UNDO_BYTES_MAX, UNDO_BYTES_MAX);
        }
        return raise;
    }

    private Map<String, Long> changes() {
        return switch (random.nextInt(6)) {
            case 0 -> Map.of(Model.EPHEMERALS_MAX, -1L);
            case 1 -> Map.of(Model.EPHEMERALS_MAX, 3L, Model.FIXED, 3L);
            case 2 -> raise();
            default -> Map.of(Model.EPHEMERALS_MAX, (long) random.nextInt(8));
        };
    }

    private void replied(Asked asked, ServerReply reply) {
        if (simulation.acceptedLoss().isParted()) {
            return; // like the clients, this operator stops where the model does
        }
        if (asked.number == lastAsked) {
            askedAtTick = -PATIENCE_TICKS;
        }
        simulation.trace().event("operator", asked.number, () -> asked.request + " -> " + reply);
        if (reply instanceof ServerReply.SettingsChanged) {
            requireOutcome(asked, reply, true);
            raised = true;
            changedWhenHealed += simulation.isHealing() ? 1 : 0;
        } else if (reply instanceof ServerReply.Refused refused) {
            switch (refused.code()) {
                case BAD_ARGUMENTS -> requireOutcome(asked, reply, false);
                case UNIMPLEMENTED,
                        TOO_BUSY,
                        DISK_FULL,
                        NOT_SERVING,
                        SHUTTING_DOWN,
                        OUTCOME_UNKNOWN -> {} // retried later
                default -> throw new Violation("only expected refusals", "%s: %s", asked, reply);
            }
        }
    }

    private void requireOutcome(Asked asked, ServerReply reply, boolean took) {
        Model.Executed executed = simulation.model().at(reply.zxid());
        if (executed == null
                || executed.took() != took
                || !(executed.transaction().body() instanceof Transaction.ChangeSettings change)
                || !change.changes().equals(asked.request.changes())) {
            throw new Violation("write outcomes", "%s was answered %s, and there is %s", asked, reply, executed);
        }
    }
}
