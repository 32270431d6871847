package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Members;
import io.fluxkeeper.core.consensus.Quorum;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.tree.TreeValues;
import io.fluxkeeper.core.value.ValueCondition;
import io.fluxkeeper.core.value.ValueName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Decides which peer is asked for a damaged value, and when to give it up. A value's name includes its checksum, so a copy from
 * any linked peer will do, whatever that peer's role, and repair needs no leader.
 *
 * <p>Giving a value up changes neither the replicated state nor the disk. So it is not final: every new link is asked again.
 */
final class ValueRepair implements Desk {
    static final int FETCH_VALUES_MAX = 256;

    /** A fetch ends with the value that reaches this size. */
    static final int FETCH_BYTES_MAX = 8 << 20;

    /** While a member is not linked, nothing is given up until the links have been unchanged for this long. */
    static final int ABSENT_PEER_WAIT_MILLIS = 5_000;

    /** How often linked peers are asked again for lost values: they may have repaired theirs since. */
    static final int RETRY_MILLIS = 30_000;

    /** @param unasked values that this peer has not been asked for; some may have been repaired since */
    private record Source(long link, ArrayDeque<ValueName> unasked) {}

    private final ReplicaContext context;
    private final Consumer<ReplicaEffect> effects;
    private final Set<ValueName> damaged = new TreeSet<>();
    private final Set<ValueName> lost = new TreeSet<>();

    /** The linked peers that can be asked. */
    private final Map<PeerId, Source> sources = new TreeMap<>();

    /** All linked peers, including those of older releases. */
    private final Map<PeerId, Long> links = new TreeMap<>();

    private long linksChangedTick;
    private boolean fetching;

    ValueRepair(ReplicaContext context, Consumer<ReplicaEffect> effects) {
        this.context = context;
        this.effects = effects;
    }

    void linkUp(Input.LinkUp up) {
        links.put(up.peer(), up.link());
        linksChangedTick = context.tick;
        sources.remove(up.peer());
        if (up.knows() >= SemanticsVersion.REPAIR) {
            Source source = new Source(up.link(), new ArrayDeque<>(damaged));
            source.unasked.addAll(lost);
            sources.put(up.peer(), source);
        }
    }

    void linkDown(Input.LinkDown down) {
        if (links.remove(down.peer(), down.link())) {
            sources.remove(down.peer());
            linksChangedTick = context.tick;
        }
    }

    void checked(ValueName name, ValueCondition condition) {
        boolean wasDamaged = damaged.remove(name);
        boolean wasLost = lost.remove(name);
        if (condition == ValueCondition.LOST) {
            lost.add(name);
            context.state.tree().values().lose(name);
            if (!wasDamaged && !wasLost) {
                sources.values().forEach(source -> source.unasked.add(name));
            }
            return;
        }
        context.state.tree().values().restore(name);
        if (condition == ValueCondition.DAMAGED) {
            damaged.add(name);
            sources.values().forEach(source -> source.unasked.addFirst(name)); // a read may be waiting for it
        }
    }

    void fetchEnded() {
        fetching = false;
    }

    /** A snapshot says what its sender had lost. What counts is the condition on this disk. */
    @Override
    public void stateReplaced() {
        context.state.tree().values().loseOnly(lost);
    }

    @Override
    public void tick() {
        if (!lost.isEmpty() && context.tick % context.ticksOf(RETRY_MILLIS) == 0) {
            sources.values().stream()
                    .filter(source -> source.unasked.isEmpty())
                    .forEach(source -> source.unasked.addAll(lost));
        }
    }

    @Override
    public void endOfDrain() {
        if (fetching || damaged.isEmpty() && lost.isEmpty()) {
            return;
        }
        for (Map.Entry<PeerId, Source> source : sources.entrySet()) {
            List<ValueName> names = nextBatch(source.getValue().unasked);
            if (!names.isEmpty()) {
                fetching = true;
                effects.accept(new ReplicaEffect.FetchValues(source.getKey(), source.getValue().link, names));
                return;
            }
        }
        if (!damaged.isEmpty() && hasAskedEnoughPeers()) {
            giveUp();
        }
    }

    private List<ValueName> nextBatch(ArrayDeque<ValueName> unasked) {
        Set<ValueName> batch = new TreeSet<>();
        long bytes = 0;
        while (!unasked.isEmpty() && batch.size() < FETCH_VALUES_MAX && bytes < FETCH_BYTES_MAX) {
            ValueName name = unasked.remove();
            if ((damaged.contains(name) || lost.contains(name)) && batch.add(name)) {
                bytes += name.length();
            }
        }
        return new ArrayList<>(batch);
    }

    /** Without a quorum the peer serves nobody, so waiting for more peers costs nothing. */
    private boolean hasAskedEnoughPeers() {
        if (links.keySet().containsAll(context.config.ensemble().others())) {
            return true;
        }
        Members members = context.broadcast.members();
        Quorum quorum = members == null ? context.config.ensemble().quorum() : members.quorum();
        PeerId self = context.config.ensemble().self();
        return quorum.isReachedWhere(peer -> peer.equals(self) || links.containsKey(peer))
                && context.tick - linksChangedTick >= context.ticksOf(ABSENT_PEER_WAIT_MILLIS);
    }

    /** The host confirms each value as lost, unless it has repaired it meanwhile; either way it reports the condition. */
    private void giveUp() {
        Set<ValueName> names = new TreeSet<>(damaged);
        lost.addAll(names);
        damaged.clear();
        effects.accept(new ReplicaEffect.GiveUpValues(names, TreeValues.describe(context.state.tree(), names)));
    }
}
