package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Model;
import io.fluxkeeper.core.simulation.check.Violation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Clients that arrive with watch positions from another history, as after a service is wiped or restored from a backup.
 * For the backup case, the other history matches this run up to some point and then forks. A watch may resume only if
 * everything it has seen also happened here; otherwise it must get an error or the current state.
 */
final class StaleClients {
    private static final int PATIENCE_TICKS = 500;

    /** More than the items of any state and its changes. */
    private static final int ITEMS = 100_000;

    /** A watch from the other ensemble, and its outcome here. */
    private static final class Survivor {
        private final long subscription;
        private final ClientWatch watch;
        private final ChangePosition from;
        /** Null if that depends on how far the ensemble has advanced when it handles the request. */
        private final @Nullable Boolean mayGoOn;

        private @Nullable String outcome;

        Survivor(long subscription, ClientWatch watch, ChangePosition from, @Nullable Boolean mayGoOn) {
            this.subscription = subscription;
            this.watch = watch;
            this.from = from;
            this.mayGoOn = mayGoOn;
        }

        /**
         * Checks the watch's one outcome. A reset is always allowed, because unseen changes may have left the change
         * log.
         */
        void hears(String answer, boolean goesOn, boolean beginsAnew) {
            outcome = answer;
            if (mayGoOn != null && goesOn != mayGoOn && !beginsAnew) {
                throw new Violation(
                        "one history",
                        "%s from %s: %s, and what it has seen %s here",
                        watch,
                        from,
                        answer,
                        mayGoOn ? "happened" : "did not happen");
            }
        }

        boolean isDone() {
            return outcome != null && (!watch.isSubscribed() || watch.isComplete());
        }
    }

    private final Simulation simulation;
    private final List<Survivor> all = new ArrayList<>();

    StaleClients(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Resumes every watch of the other ensemble's clients here, and waits for each outcome. */
    void comeFrom(Simulation other) {
        List<SimulatedPeer> peers = simulation.peers();
        Zxid seen = other.model().last();
        for (SimulatedClient client : other.clients()) {
            for (ClientWatch old : client.watches()) {
                ChangePosition from = old.position();
                if (from == null || from.ordinal() != ChangePosition.ALL || old.isShowing()) {
                    continue; // the client's partial state matches no single zxid
                }
                long number = simulation.nextConnection();
                ClientWatch watch = new ClientWatch(simulation.model(), old.path, old.scope, old.observes, from);
                Zxid told = number % 2 == 0 ? seen : null;
                all.add(new Survivor(number, watch, from, mayGoOn(other.model(), from, told)));
                ClientRequest.StreamRequest request = watch.request(null, told);
                SimulatedPeer peer = peers.get((int) (number % peers.size()));
                watch.subscribed(number);
                peer.take(new ReplicaInput.Subscribed(number, number, request, List.of()));
                watch.asks(ITEMS);
                peer.take(new ReplicaInput.Demanded(number, ITEMS));
            }
        }
        for (int i = 0; !all.stream().allMatch(Survivor::isDone); i++) {
            if (i > PATIENCE_TICKS) {
                throw new Violation("one history", "nothing is said to %s", waiting());
            }
            simulation.oneTick();
        }
    }

    private List<ClientWatch> waiting() {
        return all.stream()
                .filter(each -> !each.isDone())
                .map(each -> each.watch)
                .toList();
    }

    /**
     * Whether the watch may resume; null if either outcome is allowed, because the position cannot identify the
     * history.
     */
    private @Nullable Boolean mayGoOn(Model other, ChangePosition from, @Nullable Zxid told) {
        boolean sawMore = told != null && told.isAfter(simulation.model().last());
        boolean happened = happenedHereToo(other, from.zxid());
        boolean untold = happened ? from.history() == null && sawMore : looksAlike(other, from.zxid());
        return untold ? null : happened;
    }

    /**
     * Whether both histories end in the same deletions, made before transactions recorded a history hash. Such
     * histories are indistinguishable.
     */
    private boolean looksAlike(Model other, Zxid upTo) {
        List<String> there = deletedLast(other, upTo);
        return !there.isEmpty() && there.equals(deletedLast(simulation.model(), upTo));
    }

    /** Returns an empty list if the last transaction with changes did more than delete, or recorded a history hash. */
    private static List<String> deletedLast(Model model, Zxid upTo) {
        List<Model.Event> last = model.events().stream()
                .filter(event -> !event.zxid().isAfter(upTo))
                .reduce((before, event) -> event)
                .map(event -> Objects.requireNonNull(model.at(event.zxid())).events())
                .orElse(List.of());
        boolean tells =
                last.stream().anyMatch(event -> event.type() != EventType.DELETED || model.saysHistory(event.zxid()));
        return tells
                ? List.of()
                : last.stream().map(event -> event.zxid() + " " + event.path()).toList();
    }

    /** Whether both histories have the same changes, caused by the same requests, up to that zxid. */
    private boolean happenedHereToo(Model other, Zxid upTo) {
        return seen(other, upTo).equals(seen(simulation.model(), upTo))
                && !upTo.isAfter(simulation.model().last());
    }

    private static List<String> seen(Model model, Zxid upTo) {
        return model.events().stream()
                .filter(event -> !event.zxid().isAfter(upTo))
                .map(event -> event.zxid() + " " + event.type() + " " + event.path() + " "
                        + Arrays.hashCode(Objects.requireNonNull(model.at(event.zxid()))
                                .entry()
                                .payload()))
                .toList();
    }

    /** @return false if the subscription does not belong to these clients */
    boolean items(long subscription, List<WatchItem> items) {
        for (Survivor each : all) {
            if (each.subscription == subscription) {
                WatchItem first = items.get(0);
                if (each.outcome == null) {
                    each.hears(
                            "it hears " + first, first instanceof WatchItem.Started, first instanceof WatchItem.Reset);
                    each.watch.goesOnAfter(each.from);
                }
                each.watch.items(items);
                return true;
            }
        }
        return false;
    }

    void ended(long subscription, ServerReply.Refused why) {
        for (Survivor each : all) {
            if (each.subscription == subscription && why.code() == ErrorCode.OTHER_HISTORY) {
                each.hears("it is told " + why.message(), false, false);
                each.watch.lost();
            }
        }
    }
}
