package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.tree.NaiveTree;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs thousands of random transactions, many of them multis, while nested quotas are set, changed and removed. The
 * tree's usage counts and rejections must match a naive recount. Occasionally the state is reloaded, as after a restart
 * or a snapshot.
 */
@Tag("slow")
class QuotaModelTest {
    private static final int TRANSACTIONS = 4_000;
    private static final List<String> LIMITED = List.of("/a", "/a/b", "/a/b/c", "/b", "/ab");
    private static final String[] NAMES = {"a", "b", "c", "ab"};

    private final NaiveTree model = new NaiveTree();
    private final Map<ErrorCode, Integer> met = new EnumMap<>(ErrorCode.class);
    private StateHarness harness = new StateHarness();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void quotaUsageAndRejectionsMatchTheReferenceModel(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) Rule.QUOTAS.since()))));
        for (int i = 0; i < TRANSACTIONS; i++) {
            List<Operation> operations = new ArrayList<>();
            for (int left = random.nextInt(3) == 0 ? 1 + random.nextInt(12) : 1; left > 0; left--) {
                operations.add(operation(random));
            }
            execute(operations, "seed " + seed + ", transaction " + i + ": " + operations);
            if (i % 16 == 0) {
                harness.state.audit();
            }
            if (random.nextInt(200) == 0) {
                reload();
            }
        }
        assertThat(met.get(ErrorCode.QUOTA_EXCEEDED)).isGreaterThan(TRANSACTIONS / 50);
    }

    private void execute(List<Operation> operations, String what) {
        ServerReply reply = harness.apply(
                        new Transaction.Write(null, 0, operations.size() > 1, operations, List.of(Identity.ANYONE)))
                .reply();
        ErrorCode expected = model.execute(operations, harness.zxid, harness.timeMillis, SessionId.NONE, 0);
        ErrorCode refused = reply instanceof ServerReply.Refused refusal ? refusal.code() : null;
        assertThat(refused).as(what).isEqualTo(expected);
        if (refused != null) {
            met.merge(refused, 1, Integer::sum);
        }
    }

    private void reload() throws IOException {
        StateHarness next = new StateHarness(harness.reloaded());
        next.rows.putAll(harness.rows);
        harness = next;
        harness.state.audit();
    }

    private Operation operation(SplittableRandom random) {
        if (random.nextInt(8) == 0) {
            return limits(random);
        }
        return switch (random.nextInt(8)) {
            case 0 -> new Operation.Delete(ZnodePath.of(existing(random)), -1);
            case 1, 2 ->
                new Operation.SetData(ZnodePath.of(existing(random)), data(random), random.nextInt(9) == 0 ? 0 : -1);
            case 3, 4 ->
                new Operation.Create(existing(random) + "/s", data(random), CreateMode.PERSISTENT_SEQUENTIAL, null);
            default -> new Operation.Create(anyPath(random), data(random), CreateMode.PERSISTENT, null);
        };
    }

    /** Usually returns an existing path, because multis on missing znodes would all fail. */
    private String existing(SplittableRandom random) {
        List<String> paths = model.rows.keySet().stream()
                .filter(path -> path.startsWith("/a") || path.startsWith("/b"))
                .toList();
        return paths.isEmpty() || random.nextInt(9) == 0 ? anyPath(random) : paths.get(random.nextInt(paths.size()));
    }

    private static String anyPath(SplittableRandom random) {
        StringBuilder path = new StringBuilder();
        for (int depth = 1 + random.nextInt(4); depth > 0; depth--) {
            path.append('/').append(NAMES[Math.min(random.nextInt(5), 3)]);
        }
        return path.toString();
    }

    private Operation limits(SplittableRandom random) {
        String limited = LIMITED.get(random.nextInt(LIMITED.size()));
        String path = QuotaPaths.limits(limited);
        for (String above = path.substring(0, path.lastIndexOf('/'));
                !model.rows.containsKey(above);
                above = above.substring(0, above.lastIndexOf('/'))) {
            path = above; // create the ancestors first
        }
        if (!model.rows.containsKey(path)) {
            return new Operation.Create(path, limits(random, path), CreateMode.PERSISTENT, null);
        }
        return random.nextBoolean()
                ? new Operation.Delete(ZnodePath.of(path), -1)
                : new Operation.SetData(ZnodePath.of(path), limits(random, path), -1);
    }

    private static byte @Nullable [] limits(SplittableRandom random, String path) {
        return QuotaPaths.isLimits(path)
                ? new QuotaLimits(limit(random, 10), limit(random, 40), limit(random, 25), limit(random, 60)).toBytes()
                : null;
    }

    private static @Nullable Long limit(SplittableRandom random, int max) {
        return random.nextInt(3) == 0 ? null : Long.valueOf(random.nextInt(max));
    }

    private static byte @Nullable [] data(SplittableRandom random) {
        int length = random.nextInt(12) - 1;
        return length < 0 ? null : new byte[length];
    }
}
