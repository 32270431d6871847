package io.fluxkeeper.server.zookeeper.compared;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** The data, stat and ACL of every znode, as ZooKeeper's client reads them. */
final class TreeContents {
    private static final int READERS = 32;

    private final Map<String, Read> all = new ConcurrentHashMap<>();

    private record Read(Stat stat, @Nullable ByteBuffer data, List<ACL> acl) {}

    /** Reads a subtree, except the servers' addresses. */
    static TreeContents read(ZooKeeper client, String top) throws Exception {
        TreeContents tree = new TreeContents();
        ExecutorService readers = Executors.newFixedThreadPool(READERS);
        try {
            Queue<Future<List<String>>> reading = new ArrayDeque<>();
            reading.add(readers.submit(() -> tree.add(client, top)));
            while (!reading.isEmpty()) {
                for (String child : reading.remove().get()) {
                    reading.add(readers.submit(() -> tree.add(client, child)));
                }
            }
        } finally {
            readers.shutdownNow();
        }
        tree.all.remove("/zookeeper/config");
        return tree;
    }

    /** Returns the paths of its children. */
    private List<String> add(ZooKeeper client, String path) throws Exception {
        Stat stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        all.put(path, new Read(stat, data == null ? null : ByteBuffer.wrap(data), client.getACL(path, null)));
        return stat.getNumChildren() == 0
                ? List.of()
                : client.getChildren(path, false).stream()
                        .map(name -> ZnodePath.of(path).child(name).value())
                        .toList();
    }

    /** Removes the ephemeral znodes, and updates their parents' stats as for a deletion. */
    TreeContents withoutEphemerals() {
        for (String path : List.copyOf(all.keySet())) {
            if (all.get(path).stat.getEphemeralOwner() != 0) {
                all.remove(path);
                Stat parent = all.get(ZnodePath.of(path).parent().value()).stat;
                parent.setNumChildren(parent.getNumChildren() - 1);
                parent.setCversion(parent.getCversion() + 1);
            }
        }
        return this;
    }

    /** @param changed znodes that must exist in both trees, but may differ */
    void assertSameAs(TreeContents expected, String... changed) {
        expected.all.forEach((path, znode) -> {
            assertThat(all.get(path)).as(path).isNotNull();
            if (!List.of(changed).contains(path)) {
                assertThat(all.get(path)).as(path).isEqualTo(znode);
            }
        });
        assertThat(size()).isEqualTo(expected.size());
        System.out.println(size() - changed.length + " znodes are the same");
    }

    int size() {
        return all.size();
    }
}
