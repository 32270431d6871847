package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Carries sequence counters to a copy, so that new sequential znodes there sort after the copied ones and do not collide
 * with them. Creating a child advances a counter, so the counters are raised after the znodes are written.
 *
 * <p>If a counter cannot be set, it is advanced by creating and deleting children. A name alone justifies those writes only for a
 * copied directory whose source states no counter, as in an old or handwritten export. Not thread-safe.
 */
final class SequenceCounters {
    /** The leading zero tells a sequence number from a timestamp. */
    private static final Pattern NUMBERED = Pattern.compile("[^0-9](0[0-9]{9})$");

    /** A name that has only digits, and so many of them, is more likely a telephone or account number. */
    private static final int BARE_NUMBER_MAX = 9_999_999;

    private static final int PENDING_MAX = 10_000;
    private static final int IN_FLIGHT_MAX = 16;

    /** How far a counter is advanced by creating and deleting children, where it cannot be set. */
    private static final int ADVANCE_MAX = 100_000;

    private static final int ADVANCE_BATCH = 100;

    private final FluxkeeperClient target;
    private final Console console;
    private final Map<ZnodePath, Counter> pending = new HashMap<>();

    private ZnodePath latest = ZnodePath.ROOT;

    /** The top of the subtree that is being copied. A file may have several, one after the other. */
    private @Nullable ZnodePath top;

    private volatile boolean failed;

    /** What is known about one znode's counter. */
    private static final class Counter {
        /** The source's counter; 0 if the source does not state it. */
        int stated;

        /** The counter that the children's names suggest. Any name can end in digits, so this never fails a copy. */
        int guessed;

        /** Whether a child has a number that the stated counter has given out. */
        boolean inUse;

        /** Whether the znode is part of the copy, and not only the parent of a copied subtree. */
        boolean isCopied;
    }

    SequenceCounters(FluxkeeperClient target, Console console) {
        this.target = target;
        this.console = console;
    }

    /** The counter to carry; 0 if creating the znode's children restores it anyway. */
    static int toCarry(@Nullable Stat stat) {
        return stat == null || counterOf(stat) <= stat.numChildren() ? 0 : counterOf(stat);
    }

    private static int counterOf(Stat stat) {
        return (stat.cversion() + stat.numChildren()) >>> 1;
    }

    /** Records a copied znode. Its name counts too, because its parent's counter may not be part of the copy. */
    void add(ZnodePath path, int counter) {
        latest = path;
        if (top == null || !top.contains(path)) {
            top = path;
        }
        if (counter > 0) {
            Counter own = pending.computeIfAbsent(path, any -> new Counter());
            own.stated = Math.max(own.stated, counter);
        }
        Matcher name = NUMBERED.matcher(path.value());
        if (name.find()) {
            int number = Integer.parseInt(name.group(1));
            Counter parent = pending.computeIfAbsent(Objects.requireNonNull(path.parent()), any -> new Counter());
            parent.isCopied |= !path.equals(top);
            parent.inUse |= number < parent.stated;
            if (number <= BARE_NUMBER_MAX || !path.name().equals(name.group(1))) {
                parent.guessed = Math.max(parent.guessed, number + 1);
            }
        }
    }

    /** Whether a znode with numbered children was left with a counter that is too low. */
    boolean hasFailed() {
        return failed;
    }

    /** Keeps the counters on the way to the latest znode, because more of their children may follow. */
    Mono<Void> raiseIfMany() {
        return Mono.defer(
                () -> pending.size() < PENDING_MAX ? Mono.empty() : raiseWhere(path -> !path.contains(latest)));
    }

    /** Raises the recorded counters, and prints those that cannot be raised. */
    Mono<Void> raiseAll() {
        return raiseWhere(path -> true);
    }

    private Mono<Void> raiseWhere(Predicate<ZnodePath> due) {
        return Flux.defer(() -> Flux.fromIterable(pending.entrySet()))
                .filter(each -> due.test(each.getKey()))
                .flatMap(each -> restore(each.getKey(), each.getValue()), IN_FLIGHT_MAX)
                .publishOn(Schedulers.boundedElastic())
                .doOnNext(console::printError)
                .then(Mono.fromRunnable(() -> pending.keySet().removeIf(due)));
    }

    /** Completes empty, or emits a message for the user. */
    private Mono<String> restore(ZnodePath path, Counter counter) {
        int guessedStepsMax = counter.isCopied && counter.stated == 0 ? ADVANCE_MAX : 0;
        Mono<String> stated = counter.stated == 0
                ? Mono.empty()
                : raise(path, counter.stated, ADVANCE_MAX).map(why -> {
                    if (counter.inUse) {
                        failed = true;
                    }
                    return "the sequence counter of " + path + " was not restored, so sequential names will repeat: "
                            + why;
                });
        return counter.guessed <= counter.stated
                ? stated
                : stated.switchIfEmpty(raise(path, counter.guessed, guessedStepsMax)
                        .map(why -> "warning: if the children of " + path
                                + " are sequential, their names will repeat, because its counter was not raised: "
                                + why));
    }

    /** Completes empty, or emits why the counter cannot be raised. */
    private Mono<String> raise(ZnodePath path, int next, int stepsMax) {
        return target.raw()
                .multi(List.of(new RecipeOperation.Sequence(path, next)))
                .then(Mono.<String>empty())
                .onErrorResume(
                        RefusedException.class,
                        refused -> target.raw()
                                .exists(path.value())
                                .flatMap(stat -> next - counterOf(stat) > stepsMax
                                        ? Mono.just(Failures.describe(refused))
                                        : advance(path, next - counterOf(stat)).then(Mono.<String>empty())))
                .onErrorResume(RefusedException.class, refused -> Mono.just(Failures.describe(refused)));
    }

    /** Works  without ADMIN. No reader sees the child, but watches report it. */
    private Mono<Void> advance(ZnodePath path, int steps) {
        ZnodePath child = path.child("fluxkeeper-sequence");
        List<Operation> step = List.of(
                new Operation.Create(child.value(), null, CreateMode.PERSISTENT, null),
                new Operation.Delete(child, Operation.ANY_VERSION));
        return Flux.range(0, Math.max(0, steps))
                .flatMapIterable(any -> step)
                .buffer(ADVANCE_BATCH * step.size())
                .concatMap(target.raw()::multi)
                .then();
    }
}
