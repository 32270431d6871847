package io.fluxkeeper.server.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.revert.LeftOut;
import io.fluxkeeper.core.revert.RevertOptions;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.testing.simulated.SimulatedEnsemble;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Deletes a random subtree in many transactions while programs create what they miss, and undoes that. It judges only by ordinary reads
 * from before the accident and after the revert.
 */
final class RecreatingPrograms {
    /** Restoring a znode's kind would delete the children that programs have added. */
    private static final String NEW_CHILDREN_STAY = "it keeps its kind, because it has descendants that must stay";

    /** Which outcomes occurred, to show that the test reached them. */
    final Set<String> outcomes = new HashSet<>();

    private final SimulatedEnsemble ensemble;
    private final FluxkeeperClient operator;
    private final FluxkeeperClient program;

    private final TreeSet<ZnodePath> existing = new TreeSet<>();
    private List<ZnodePath> paths = List.of();

    private record State(String data, @Nullable List<Acl> acl, boolean container, int version, int counter) {
        boolean isRestoredAs(@Nullable State now) {
            return now != null
                    && data.equals(now.data)
                    && RandomChanges.ACLS.indexOf(acl) == RandomChanges.ACLS.indexOf(now.acl)
                    && container == now.container
                    && now.version >= version
                    && now.counter >= counter;
        }
    }

    /** Both clients must have all permissions under each of {@link RandomChanges#ACLS}. */
    RecreatingPrograms(SimulatedEnsemble ensemble, FluxkeeperClient operator, FluxkeeperClient program) {
        this.ensemble = ensemble;
        this.operator = operator;
        this.program = program;
    }

    private int random(int bound) {
        return ensemble.random().nextInt(bound);
    }

    void deleteAndUndo(ZnodePath top) {
        existing.clear();
        paths = Stream.iterate(
                        List.of(top),
                        level -> level.stream()
                                .flatMap(parent ->
                                        Stream.of("a", "job-0000000000").map(parent::child))
                                .toList())
                .limit(3)
                .flatMap(List::stream)
                .toList();
        for (int i = 0; i < 10; i++) {
            write(true);
        }
        Map<ZnodePath, State> before = read();
        Zxid start = operator.lastSeen();
        ensemble.runFor(Duration.ofMillis(1L << random(17)));

        Zxid first = deleteSome();
        Zxid last = first;
        for (int writes = random(6); !existing.isEmpty(); last = deleteSome()) {
            if (writes > 0 && random(2) == 0) {
                write(false);
                writes--;
            }
        }
        for (int writes = random(3) * random(3); writes > 0; writes--) {
            write(false);
        }

        // Without a range, the command takes the obvious deletion, which must then restore as much as the true range.
        Optional<Deletion> obvious =
                Deletion.obvious(ensemble.await(operator.timeline(top.value()))).map(Deletion::of);
        outcomes.add(obvious.isPresent() ? "obvious" : "in doubt");
        Deletion deletion = obvious.orElse(new Deletion(first, last, false));

        boolean undeletes = random(4) > 0;
        Planner planner = options -> undeletes
                ? operator.previewUndelete(top.value(), deletion.first(), deletion.last(), options)
                : operator.asOf(start).previewRevert(top.value(), options);
        List<LeftOut> leftOut = revert(planner, new RevertOptions(false, false, List.of()), before);
        outcomes.add(leftOut.isEmpty() ? "whole" : "left out");
        if (!leftOut.isEmpty()) {
            RevertOptions advised = new RevertOptions(leftOut.stream().anyMatch(LeftOut::needsReopen), false, List.of())
                    .withOverwrite(leftOut.stream().anyMatch(LeftOut::needsOverwrite));
            assertThat(revert(planner, advised, before))
                    .as("what remains of %s with the advised options", leftOut)
                    .allMatch(left -> undeletes && left.reason().equals(NEW_CHILDREN_STAY));
        }
    }

    private interface Planner {
        Mono<Revert> plan(RevertOptions options);
    }

    /** The command's exit code is 0 if the result is empty. */
    private List<LeftOut> revert(Planner planner, RevertOptions options, Map<ZnodePath, State> before) {
        Revert revert = ensemble.await(planner.plan(options));
        ensemble.await(revert.apply());
        Map<ZnodePath, State> after = read();
        before.forEach((path, then) -> assertThat(then.isRestoredAs(after.get(path)))
                .as("%s was %s and is %s, after %s", path, then, after.get(path), revert.steps())
                .isEqualTo(!revert.leftOut().contains(path)));
        return revert.leftOutReasons();
    }

    /** Deletes one or two znodes, children first. */
    private Zxid deleteSome() {
        List<Operation> deletes = Stream.generate(existing::pollLast)
                .limit(Math.min(existing.size(), 1 + random(2)))
                .<Operation>map(path -> new Operation.Delete(path, Operation.ANY_VERSION))
                .toList();
        return ensemble.await(operator.raw().multi(deletes)).zxid();
    }

    /** Creates a missing znode with its ancestors. Before the accident, it may also overwrite one or advance its counter. */
    private void write(boolean beforeAccident) {
        ZnodePath target = paths.get(random(paths.size()));
        for (ZnodePath path : paths) {
            if (path.contains(target) && existing.add(path)) {
                List<Acl> acl = RandomChanges.ACLS.get(random(3) > 0 ? 0 : random(3));
                CreateMode mode = random(8) == 0 ? CreateMode.CONTAINER : CreateMode.PERSISTENT;
                ensemble.await(program.raw()
                        .create(CreateSpec.of(path.value())
                                .data(value())
                                .mode(mode)
                                .acl(acl)));
            }
        }
        if (beforeAccident && random(2) == 0) {
            ensemble.await(program.raw().set(target.value(), value()));
        } else if (random(3) == 0) {
            ensemble.await(program.raw()
                    .create(target + "/lock-", null, CreateMode.EPHEMERAL_SEQUENTIAL)
                    .flatMap(lock -> program.raw().delete(lock.path().value())));
        }
    }

    /** There are few values, so that some defaults equal what they replace. */
    private byte[] value() {
        return ZnodeData.text("v" + random(2));
    }

    private Map<ZnodePath, State> read() {
        return ensemble.await(operator.raw()
                .sync()
                .thenMany(Flux.fromIterable(paths))
                .flatMap(path -> Mono.zip(
                                operator.raw().get(path.value()),
                                operator.raw().acl(path.value()),
                                operator.asOf(operator.lastSeen()).get(path.value()))
                        .map(read -> {
                            Stat stat = read.getT1().stat();
                            int counter = (stat.cversion() + stat.numChildren()) / 2;
                            return Map.entry(
                                    path,
                                    new State(
                                            read.getT1().text(),
                                            read.getT2().acl(),
                                            read.getT3().container(),
                                            stat.version(),
                                            counter));
                        })
                        .onErrorComplete(NoNodeException.class))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue, TreeMap::new));
    }
}
