package io.fluxkeeper.samples.hdfs;

import io.fluxkeeper.samples.processes.Ports;
import io.fluxkeeper.samples.systems.SiteFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Writes the HDFS configuration files {@code core-site.xml} and {@code hdfs-site.xml}. */
final class Settings {
    static final String NAME_SERVICE = "cluster";
    static final List<String> NAME_NODES = List.of("nn1", "nn2");
    /** If the active NameNode's host dies, the standby takes over after this timeout. */
    static final int SESSION_TIMEOUT_MILLIS = 5000;

    private static final String ADDRESS = "127.0.0.1:";

    private Settings() {}

    /** Writes the site files and the logging configuration to a new directory, which goes first on the class path. */
    static void write(Path configuration, Path data, String zooKeeper) throws IOException {
        Files.createDirectory(configuration);
        SiteFile.write(configuration.resolve("core-site.xml"), core(data, zooKeeper));
        SiteFile.write(configuration.resolve("hdfs-site.xml"), hdfs(data));
        try (InputStream logging = Settings.class.getResourceAsStream("/log4j.properties")) {
            Files.copy(Objects.requireNonNull(logging), configuration.resolve("log4j.properties"));
        }
        // The published jars lack the web UI's files, and the servers do not start unless these directories exist.
        for (String pages : List.of("hdfs", "datanode")) {
            Files.createDirectories(configuration.resolve("webapps").resolve(pages));
        }
    }

    private static Map<String, Object> core(Path data, String zooKeeper) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("fs.defaultFS", "hdfs://" + NAME_SERVICE);
        settings.put("hadoop.tmp.dir", data.resolve("tmp"));
        settings.put("ha.zookeeper.quorum", zooKeeper);
        settings.put("ha.zookeeper.session-timeout.ms", SESSION_TIMEOUT_MILLIS);
        return settings;
    }

    private static Map<String, Object> hdfs(Path data) throws IOException {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("dfs.nameservices", NAME_SERVICE);
        settings.put("dfs.ha.namenodes." + NAME_SERVICE, String.join(",", NAME_NODES));
        List<Integer> ports = Ports.free(3 * NAME_NODES.size());
        for (int i = 0; i < NAME_NODES.size(); i++) {
            String one = "." + NAME_SERVICE + "." + NAME_NODES.get(i);
            settings.put("dfs.namenode.rpc-address" + one, ADDRESS + ports.get(3 * i));
            settings.put("dfs.namenode.http-address" + one, ADDRESS + ports.get(3 * i + 1));
            settings.put("dfs.ha.zkfc.port" + one, ports.get(3 * i + 2));
            settings.put(
                    "dfs.namenode.name.dir" + one,
                    data.resolve(NAME_NODES.get(i)).toUri());
        }
        settings.put("dfs.namenode.shared.edits.dir", data.resolve("edits").toUri());
        settings.put("dfs.ha.tail-edits.period", "1s");
        settings.put("dfs.ha.automatic-failover.enabled", true);
        settings.put("dfs.ha.fencing.methods", "shell(/bin/true)");
        settings.put(
                "dfs.client.failover.proxy.provider." + NAME_SERVICE,
                "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider");
        settings.put("dfs.replication", 1);
        settings.put("dfs.datanode.data.dir", data.resolve("blocks").toUri());
        for (String what : List.of("address", "http.address", "ipc.address")) {
            settings.put("dfs.datanode." + what, ADDRESS + 0);
        }
        return settings;
    }
}
