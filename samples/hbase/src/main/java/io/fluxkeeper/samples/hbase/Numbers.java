package io.fluxkeeper.samples.hbase;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.HBaseConfiguration;
import org.apache.hadoop.hbase.HRegionLocation;
import org.apache.hadoop.hbase.TableName;
import org.apache.hadoop.hbase.client.Admin;
import org.apache.hadoop.hbase.client.ColumnFamilyDescriptorBuilder;
import org.apache.hadoop.hbase.client.Connection;
import org.apache.hadoop.hbase.client.ConnectionFactory;
import org.apache.hadoop.hbase.client.Put;
import org.apache.hadoop.hbase.client.RegionLocator;
import org.apache.hadoop.hbase.client.Result;
import org.apache.hadoop.hbase.client.ResultScanner;
import org.apache.hadoop.hbase.client.Scan;
import org.apache.hadoop.hbase.client.Table;
import org.apache.hadoop.hbase.client.TableDescriptorBuilder;

/**
 * An HBase table of numbers. Number n is stored in region {@code n % REGIONS}, under the row key "region-n". The HBase
 * client discovers the servers through Fluxkeeper.
 */
final class Numbers implements AutoCloseable {
    static final int REGIONS = 4;

    private static final TableName NAME = TableName.valueOf("numbers");
    private static final byte[] FAMILY = bytes("n");
    private static final byte[] COLUMN = bytes("squared");

    private final Connection connection;
    private final Table table;

    private Numbers(Connection connection) throws IOException {
        this.connection = connection;
        this.table = connection.getTable(NAME);
    }

    /** Creates the table. */
    static Numbers create(String zooKeeper) throws IOException {
        Configuration settings = HBaseConfiguration.create();
        settings.set("hbase.zookeeper.quorum", zooKeeper);
        // By default, this client would ask the master instead.
        settings.set("hbase.client.registry.impl", "org.apache.hadoop.hbase.client.ZKConnectionRegistry");
        settings.set("zookeeper.znode.parent", Servers.ROOT);
        Connection connection = ConnectionFactory.createConnection(settings);
        try (Admin admin = connection.getAdmin()) {
            admin.createTable(
                    TableDescriptorBuilder.newBuilder(NAME)
                            .setColumnFamily(ColumnFamilyDescriptorBuilder.of(FAMILY))
                            .build(),
                    IntStream.range(1, REGIONS)
                            .mapToObj(region -> bytes(Integer.toString(region)))
                            .toArray(byte[][]::new));
            return new Numbers(connection);
        } catch (IOException | RuntimeException failed) {
            connection.close();
            throw failed;
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String row(int number) {
        return number % REGIONS + "-" + number;
    }

    /** Writes the number's row, and returns once the row is in the region server's write-ahead log. */
    void put(int number) throws IOException {
        table.put(new Put(bytes(row(number))).addColumn(FAMILY, COLUMN, bytes(square(number))));
    }

    private static String square(int number) {
        return Long.toString((long) number * number);
    }

    /**
     * Returns all numbers in the table.
     *
     * @throws IOException if a row differs from what was written
     */
    Set<Integer> scan() throws IOException {
        Set<Integer> numbers = new TreeSet<>();
        try (ResultScanner rows = table.getScanner(new Scan())) {
            for (Result result : rows) {
                String row = new String(result.getRow(), StandardCharsets.UTF_8);
                int number = Integer.parseInt(row.substring(row.indexOf('-') + 1));
                String value = new String(result.getValue(FAMILY, COLUMN), StandardCharsets.UTF_8);
                if (!row.equals(row(number)) || !value.equals(square(number))) {
                    throw new IOException("row " + row + " has the unexpected value " + value);
                }
                numbers.add(number);
            }
        }
        return numbers;
    }

    /** For each region of the table, returns the port of the server that hosts it. */
    List<Integer> regionServers() throws IOException {
        return portsOf(NAME);
    }

    /** The port of the region server that hosts {@code hbase:meta}. */
    int regionServerOfMeta() throws IOException {
        return portsOf(TableName.META_TABLE_NAME).get(0);
    }

    private List<Integer> portsOf(TableName name) throws IOException {
        List<Integer> ports = new ArrayList<>();
        try (RegionLocator locator = connection.getRegionLocator(name)) {
            locator.clearRegionLocationCache();
            for (HRegionLocation location : locator.getAllRegionLocations()) {
                ports.add(location.getPort());
            }
        }
        return ports;
    }

    @Override
    public void close() throws IOException {
        table.close();
        connection.close();
    }
}
