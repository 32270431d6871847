package io.fluxkeeper.core.tree;

import static io.fluxkeeper.core.protocol.LockKind.EXCLUSIVE;
import static io.fluxkeeper.core.protocol.LockKind.PERMIT;
import static io.fluxkeeper.core.protocol.LockKind.SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The order of lock nodes, also where their sequence numbers wrap around, change their sign or change their width. */
class LockIndexTest {
    private static final ZnodePath LOCK = ZnodePath.of("/lock");

    private final LockIndex index = new LockIndex();
    private final Map<String, Znode> nodes = new TreeMap<>();
    private Zxid zxid = Zxid.of(1, 0);

    static IntStream firstNumbers() {
        return IntStream.of(5, Integer.MAX_VALUE, -1_000_000_000, -1)
                .flatMap(edge -> IntStream.range(0, 4).map(before -> edge - before));
    }

    @ParameterizedTest
    @MethodSource("firstNumbers")
    void exclusiveLockPassesInOrderOfArrival(int first) {
        List<String> paths =
                IntStream.range(0, 5).mapToObj(i -> add(EXCLUSIVE, first + i)).toList();
        for (int holder = 0; holder < paths.size(); holder++) {
            assertThat(IntStream.range(holder, paths.size()).filter(i -> isGranted(EXCLUSIVE, first + i)))
                    .containsExactly(holder);
            remove(paths.get(holder));
        }
    }

    @ParameterizedTest
    @MethodSource("firstNumbers")
    void readersWaitOnlyForEarlierWriters(int first) {
        List<LockKind> kinds = List.of(SHARED, SHARED, EXCLUSIVE, SHARED, EXCLUSIVE);
        List<String> paths = IntStream.range(0, 5)
                .mapToObj(i -> add(kinds.get(i), first + i))
                .toList();
        assertThat(IntStream.range(0, 5).filter(i -> isGranted(kinds.get(i), first + i)))
                .containsExactly(0, 1);

        remove(paths.get(2));
        assertThat(IntStream.of(0, 1, 3, 4).filter(i -> isGranted(kinds.get(i), first + i)))
                .containsExactly(0, 1, 3);
    }

    @ParameterizedTest
    @MethodSource("firstNumbers")
    void permitsAreCountedOnBothSidesOfTheWrap(int first) {
        List<String> paths =
                IntStream.range(0, 6).mapToObj(i -> add(PERMIT, first + i)).toList();
        RecipeRequest.Target twoOfFour = new RecipeRequest.Target(LOCK, PERMIT, 2, 4);
        assertThat(index.isGranted(twoOfFour, first + 3)).isFalse();

        remove(paths.get(1));
        assertThat(index.isGranted(twoOfFour, first + 3)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("firstNumbers")
    void curatorsDowngradeKeepsItsPosition(int first) {
        String write = add("_c_1-__WRIT__", first);
        add(EXCLUSIVE, first + 1);
        String read = add("_c_2-__READ__", first);
        remove(write);
        assertThat(isGranted(EXCLUSIVE, first + 1)).isFalse();

        remove(read);
        assertThat(isGranted(EXCLUSIVE, first + 1)).isTrue();
    }

    @ParameterizedTest
    @MethodSource("firstNumbers")
    void twinBelongsToItsTokenButBlocksNobody(int first) {
        String twin = add(LockNodeName.twinPrefixes(zxid, EXCLUSIVE).get(0), first);
        Zxid token = zxid;
        add(EXCLUSIVE, first + 1);
        add(EXCLUSIVE, first + 2);

        assertThat(index.nodes(LOCK, token)).containsExactly(twin);
        assertThat(isGranted(EXCLUSIVE, first + 1)).isTrue();
    }

    private boolean isGranted(LockKind kind, int number) {
        return index.isGranted(new RecipeRequest.Target(LOCK, kind, 1, 1), number);
    }

    private String add(LockKind kind, int number) {
        return add(LockNodeName.prefix(Zxid.of(1, 0), kind, false), number);
    }

    private String add(String prefix, int number) {
        String path = LOCK.child(prefix + SequenceNumber.suffix(number)).value();
        zxid = zxid.next();
        nodes.put(path, Znode.created(null, null, zxid, 0, CreateMode.EPHEMERAL, null, new SessionId(1)));
        index.changed(path, null, nodes.get(path));
        return path;
    }

    private void remove(String path) {
        index.changed(path, nodes.remove(path), null);
    }
}
