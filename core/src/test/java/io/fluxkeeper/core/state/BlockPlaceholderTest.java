package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.watch.ChangeBlock;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state that was loaded with placeholders executes transactions exactly like one that has all its blocks. */
class BlockPlaceholderTest {
    private static final int WRITES = 300;

    private final StateHarness intact = new StateHarness(new StateMachine(withSmallLogs()));

    private static EnsembleSettings withSmallLogs() {
        Map<String, Long> settings = EnsembleSettings.DEFAULT
                .with(new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) Rule.BLOCK_PLACEHOLDERS.since())))
                .byName();
        settings.put("changeLogBytesMax", 64L << 10);
        settings.put(SettingDefinition.UNDO_BYTES_MAX, 32L << 10);
        return EnsembleSettings.ofNames(settings);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void digestsStayEqualUntilTheLostBlocksHaveDroppedOut(int lostEvery) throws IOException {
        for (int i = 0; i < WRITES || !intact.state.changes().blocks().stream().allMatch(ChangeBlock::isSealed); i++) {
            write(intact, i);
        }
        lose(StateTable.UNDO, lostEvery);
        Zxid lostChange = new Zxid(Long.parseLong(lose(StateTable.CHANGES, lostEvery), 16));

        StateHarness loaded = new StateHarness(intact.reloaded());
        assertThat(loaded.state.undo().lostBlocks()).isNotEmpty();
        assertThat(loaded.state.changes().beginsAfter(lostChange)).isTrue();

        for (int i = 0; i < WRITES; i++) {
            write(intact, i);
            write(loaded, i);
            assertThat(loaded.state.digest()).as("after write %d", i).isEqualTo(intact.state.digest());
        }
        assertThat(loaded.state.undo().lostBlocks()).isEmpty();
    }

    private static void write(StateHarness harness, int number) {
        String path = "/znode-" + number % 3;
        harness.write(StateHarness.delete(path, Operation.ANY_VERSION));
        harness.write(new Operation.Create(path, new byte[number * 37 % 700], CreateMode.PERSISTENT, null));
    }

    /** Replaces stored blocks with placeholders, and returns the key of the last one. */
    private String lose(StateTable table, int every) throws IOException {
        List<String> blocks = intact.table(table).keySet().stream()
                .filter(key -> StateTable.ofBlock(key) == table)
                .toList();
        List<String> lost = IntStream.range(0, blocks.size())
                .filter(i -> i % every == 0)
                .mapToObj(blocks::get)
                .toList();
        for (StateChange placeholder : intact.reloaded().markLost(lost).rows()) {
            BinaryWriter row = new BinaryWriter();
            placeholder.value().writeTo(row);
            intact.table(table).put(placeholder.key(), row.toByteArray());
        }
        return lost.get(lost.size() - 1);
    }
}
