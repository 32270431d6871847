package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.store.StateTable;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Fails when the bytes per znode rise by a tenth. After an intended change, update these figures and the sizing page.
 */
class FootprintTest {
    private static final double CHARGED_BYTES = 118;
    private static final double HEAP_BYTES = 98;
    private static final double ROW_BYTES = 214;
    private static final double TOLERANCE = 1.1;

    private static final int HEADER_BYTES = 16;
    private static final int COLLECTION_ENTRY_BYTES = 40;
    private static final StateHarness WRITTEN = new StateHarness();

    @BeforeAll
    static void write() {
        WRITTEN.timeMillis = 1_700_000_000_000L;
        for (int table = 0; table < 20; table++) {
            ClickHouseZnodes.creates(table).forEach(WRITTEN::write);
        }
    }

    @Test
    void aZnodeTakesNoMoreThanRecorded() throws IllegalAccessException {
        long rows = WRITTEN.table(StateTable.ZNODES).entrySet().stream()
                .mapToLong(row -> row.getKey().length() + row.getValue().length)
                .sum();
        double charged = perZnode(WRITTEN.state.treeBytes());

        assertThat(charged).as("bytes charged").isLessThan(CHARGED_BYTES * TOLERANCE);
        assertThat(perZnode(reachableBytes(WRITTEN.state.tree())))
                .as("bytes of heap")
                .isLessThan(HEAP_BYTES * TOLERANCE)
                .isLessThan(charged);
        assertThat(perZnode(rows)).as("bytes of a stored row").isLessThan(ROW_BYTES * TOLERANCE);
    }

    /** The serial collector withholds a survivor space from {@code -Xmx512m}. */
    @ParameterizedTest
    @CsvSource({"505, 1813000", "2048, 10000000"})
    void theBudgetHoldsWhatTheManualSays(long heapMib, int znodes) {
        assertThat(new MemoryBudgets(heapMib << 20).tree() / perZnode(WRITTEN.state.treeBytes()))
                .isGreaterThan(znodes);
    }

    private static double perZnode(long bytes) {
        return (double) bytes / WRITTEN.state.znodeCount();
    }

    /** Adds up the objects by a fixed layout, so that the result depends on neither the JVM nor its collector. */
    private static long reachableBytes(Object root) throws IllegalAccessException {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Object> pending = new ArrayList<>(List.of(root));
        long bytes = 0;
        while (!pending.isEmpty()) {
            Object next = pending.remove(pending.size() - 1);
            if (next != null && seen.add(next)) {
                bytes += HEADER_BYTES + contentBytes(next, pending);
            }
        }
        return bytes;
    }

    private static long contentBytes(Object object, List<Object> referenced) throws IllegalAccessException {
        if (object instanceof String text) {
            return (long) HEADER_BYTES + text.length();
        }
        if (object instanceof Map<?, ?> map) {
            referenced.addAll(map.values());
            return contentBytes(map.keySet(), referenced);
        }
        if (object instanceof Collection<?> items) {
            referenced.addAll(items);
            return (long) COLLECTION_ENTRY_BYTES * items.size();
        }
        if (object instanceof Object[] items) {
            Collections.addAll(referenced, items);
        }
        if (object.getClass().isArray()) {
            return Array.getLength(object) * widthOf(object.getClass().getComponentType());
        }
        long bytes = 0;
        for (Field field : object.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                bytes += widthOf(field.getType());
                if (!field.getType().isPrimitive() && field.trySetAccessible()) {
                    referenced.add(field.get(object));
                }
            }
        }
        return bytes;
    }

    private static long widthOf(Class<?> type) {
        return type == byte.class || type == boolean.class ? 1 : type == long.class ? 8 : 4;
    }
}
