package io.fluxkeeper.server.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.jute.BinaryOutputArchive;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.txn.CloseSessionTxn;
import org.apache.zookeeper.txn.DeleteTxn;
import org.junit.jupiter.api.Test;

/** Covers cases that a real ZooKeeper snapshot contains only by chance. */
class ZooKeeperTreeTest {
    private static JuteFileReader written(org.apache.jute.Record record) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        record.serialize(BinaryOutputArchive.getArchive(bytes), "txn");
        return new JuteFileReader(bytes.toByteArray());
    }

    @Test
    void replayedDeleteAlreadyInTheSnapshotUpdatesTheParentsPzxid() throws IOException {
        ZooKeeperTree tree = new ZooKeeperTree();
        ZooKeeperZnode parent = ZooKeeperZnode.created(null, null, 1, 0, 0);
        tree.znodes.put("/a", parent);
        tree.apply(5, 0, 77, ZooDefs.OpCode.delete, written(new DeleteTxn("/a/b")));
        assertThat(parent.pzxid).isEqualTo(5);
        tree.apply(6, 0, 77, ZooDefs.OpCode.closeSession, written(new CloseSessionTxn(List.of("/a/c"))));
        assertThat(parent.pzxid).isEqualTo(6);
    }

    @Test
    void sessionIdOfServer255IsNotMistakenForATtl() {
        assertThat(ZooKeeperZnode.created(null, null, 1, 0, 0xff00_2a3b_4c5d_0001L)
                        .isEphemeral(Set.of()))
                .isTrue();
        assertThat(ZooKeeperZnode.created(null, null, 1, 0, 0xff00_0000_0000_03e8L)
                        .ttl(Set.of()))
                .isEqualTo(1_000);
    }
}
