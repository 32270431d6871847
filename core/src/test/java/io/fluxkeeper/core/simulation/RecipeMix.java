package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.simulation.check.Model;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One client's use of locks, a queue, counters and the past. All clients share the same few znodes. */
final class RecipeMix {
    private static final ZnodePath QUEUE = ZnodePath.of("/queue");
    private static final ZnodePath VALUES = ZnodePath.of("/values");
    private static final ZnodePath COUNTER = VALUES.child("counter");
    private static final int PERMITS_MAX = 3;
    private static final int CAPACITY = 12;
    private static final long DELAY_MILLIS = 10L * Simulation.TICK;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final Supplier<byte[]> values;
    private final List<ClientRecipeStream> streams = new ArrayList<>();
    /** The last grant, which a fenced write uses even after the lock has been released. */
    private RecipeItem.@Nullable Granted fence;

    RecipeMix(Simulation simulation, Supplier<byte[]> values, SplittableRandom random) {
        this.simulation = simulation;
        this.values = values;
        this.random = random;
    }

    /** The streams that have not ended. */
    List<ClientRecipeStream> streams() {
        streams.removeIf(ClientRecipeStream::hasEnded);
        return streams;
    }

    ClientRequest.WriteRequest write(WriteStamp stamp) {
        List<Operation> operations = switch (random.nextInt(6)) {
            case 0, 1 -> onLock(stamp);
            case 2, 3 -> onConsumer(stamp);
            case 4 -> enqueue();
            default -> onValues();
        };
        return new ClientRequest.Multi(operations, stamp);
    }

    private List<Operation> onLock(WriteStamp stamp) {
        ClientRecipeStream contender = streamOf(RecipeRequest.Lock.class);
        if (contender == null) {
            RecipeRequest.Target lock = new RecipeRequest.Target(
                    ZnodePath.of("/locks/of/data"), random.nextBoolean() ? LockKind.EXCLUSIVE : LockKind.SHARED, 1, 1);
            RecipeRequest.Target permits = new RecipeRequest.Target(
                    ZnodePath.of("/locks/of/pool"), LockKind.PERMIT, 1 + random.nextInt(2), PERMITS_MAX);
            return open(new RecipeRequest.Lock(
                    anyOf(List.of(List.of(lock), List.of(permits), List.of(lock, permits))),
                    values.get(),
                    stamp,
                    null,
                    null,
                    stamp.cxid() % 4 == 0));
        }
        fence = contender.grant() == null ? fence : contender.grant();
        if (contender.token() != null && random.nextInt(contender.grant() == null ? 6 : 2) == 0) {
            return contender.request().operations().stream()
                    .<Operation>map(lock -> new RecipeOperation.Unlock(ZnodePath.of(lock.target()), contender.token()))
                    .toList();
        }
        return fence == null
                ? onValues()
                : List.of(
                        new RecipeOperation.Held(anyOf(fence.nodes()), fence.token()),
                        new RecipeOperation.Add(COUNTER, 1L));
    }

    private List<Operation> onConsumer(WriteStamp stamp) {
        ClientRecipeStream consumer = streamOf(RecipeRequest.Consume.class);
        if (consumer == null) {
            return open(new RecipeRequest.Consume(QUEUE, null, false, List.of(), stamp, null, null));
        }
        ClaimId claim = consumer.nextClaim();
        if (consumer.token() != null && random.nextInt(8) == 0) {
            return List.of(
                    new RecipeOperation.Leave(QUEUE, consumer.token(), claim == null ? List.of() : List.of(claim)));
        }
        if (claim == null) {
            return enqueue();
        }
        RecipeOperation.Disposition outcome = anyOf(List.of(RecipeOperation.Disposition.values()));
        boolean retries = outcome == RecipeOperation.Disposition.RETRY;
        return List.of(new RecipeOperation.Finish(
                QUEUE, claim.element(), claim.token(), outcome, retries ? delay() : 0, retries ? delay() : 0, null));
    }

    private List<Operation> enqueue() {
        return List.of(new RecipeOperation.Enqueue(QUEUE, values.get(), random.nextInt(2), delay(), CAPACITY));
    }

    private List<Operation> onValues() {
        ZnodePath path = VALUES.child("v" + random.nextInt(3));
        boolean mayPurge = !simulation.model().access(List.of()).enforced();
        int choice = random.nextInt(mayPurge ? 9 : 8);
        if (choice == 4) {
            return List.of(new RecipeOperation.Put(path, values.get()), new RecipeOperation.Versions(path, 7, 2));
        }
        return List.of(
                switch (choice) {
                    case 0 -> new RecipeOperation.Add(COUNTER, random.nextLong(-5, 5));
                    case 1 -> new RecipeOperation.Sequence(VALUES, random.nextInt(100));
                    case 2 -> new Operation.Delete(path, Operation.ANY_VERSION);
                    case 3 -> new Operation.SetAcl(path, null, Operation.ANY_VERSION);
                    case 8 -> new RecipeOperation.Purge(anyOf(List.of(VALUES, QUEUE)));
                    default -> new RecipeOperation.Put(path, values.get());
                });
    }

    /** Reads a subtree as it was at some change that the client has seen, or only its horizon. */
    ClientRequest.GetPast readPast(ReadStamp stamp, Zxid seen) {
        List<Model.Event> events = simulation.model().events();
        PointInTime at = events.isEmpty() || random.nextInt(4) == 0
                ? null
                : PointInTime.of(Zxid.min(seen, anyOf(events).zxid()));
        return new ClientRequest.GetPast(anyOf(List.of(VALUES, QUEUE)), at, null, false, null, 0, null, stamp);
    }

    private List<Operation> open(RecipeRequest request) {
        streams.add(new ClientRecipeStream(simulation, request));
        return request.operations();
    }

    private @Nullable ClientRecipeStream streamOf(Class<? extends RecipeRequest> kind) {
        return streams().stream()
                .filter(stream -> kind.isInstance(stream.request()))
                .findFirst()
                .orElse(null);
    }

    private long delay() {
        return random.nextInt(3) == 0 ? DELAY_MILLIS : 0;
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
