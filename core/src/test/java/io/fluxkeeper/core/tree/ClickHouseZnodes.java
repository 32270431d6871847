package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * Generates znodes like those of ClickHouse's replicated tables: paths of 83 to 118 characters, and 45 bytes of data on
 * average.
 */
public final class ClickHouseZnodes {
    public static final String TOP = "/clickhouse";
    public static final String TABLES = TOP + "/tables";
    public static final int PER_TABLE = 1_000;

    private ClickHouseZnodes() {}

    public static String pathOf(int table) {
        return TABLES + "/" + new UUID((long) table << 32 | 0x4c1e_4a7b, new SplittableRandom(table).nextLong());
    }

    /** Returns the data of a table's znodes by path, parents first. Tables sort by their number. */
    public static Map<String, byte[]> table(int table) {
        SplittableRandom random = new SplittableRandom(table);
        String shard = pathOf(table) + "/shard-01";
        Map<String, byte[]> znodes = new LinkedHashMap<>();
        znodes.put(pathOf(table), new byte[0]);
        for (String directory : List.of("", "/blocks", "/log", "/replicas", "/replicas/r1", "/replicas/r1/parts")) {
            znodes.put(shard + directory, new byte[0]);
        }
        for (int i = 0; znodes.size() < PER_TABLE; i++) {
            switch (i % 10) {
                case 0 -> znodes.put(shard + "/log/log-" + (1_000_000_000 + i), new byte[200]);
                case 1 ->
                    znodes.put(
                            shard + "/blocks/202401_" + (random.nextLong() >>> 1) + "_" + (random.nextLong() >>> 1),
                            new byte[20]);
                default ->
                    znodes.put(shard + "/replicas/r1/parts/202401_" + i + "_" + i + "_0", new byte[random.nextInt(59)]);
            }
        }
        return znodes;
    }

    /** Returns the creates of a table, preceded for table 0 by those of its ancestors. */
    public static List<Operation> creates(int table) {
        List<Operation> creates = new ArrayList<>();
        if (table == 0) {
            List.of(TOP, TABLES)
                    .forEach(path -> creates.add(new Operation.Create(path, null, CreateMode.PERSISTENT, null)));
        }
        table(table)
                .forEach((path, data) -> creates.add(new Operation.Create(path, data, CreateMode.PERSISTENT, null)));
        return creates;
    }
}
