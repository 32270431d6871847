package io.fluxkeeper.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.SubtreeSnapshot;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Stat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamedResponseTest {
    private static final int XID = 7;
    private static final Zxid ZXID = new Zxid(12);
    private static final List<String> NAMES =
            IntStream.range(10_000, 40_000).mapToObj(i -> "é-child-" + i).toList();

    @ParameterizedTest
    @ValueSource(ints = {OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_2})
    void aListingIsOneFrameThatIsBuiltInBoundedSteps(int operation) {
        Znode leaf = Znode.placeholder(null).withDisplayedData(new byte[100]);
        Znode parent = leaf.withNumChildren(NAMES.size());
        ZnodeTree tree = ZnodeTree.toRestore();
        tree.restore("/", parent, 0);
        NAMES.forEach(name -> tree.restore("/" + name, leaf, 0));
        SubtreeSnapshot<String> snapshot = tree.snapshotChildren("/");
        StreamedResponse response = StreamedResponse.of(
                XID,
                operation,
                new ServerReply.StreamedNames(ZXID, snapshot.results(), parent.stat(), 0, () -> 0),
                ZXID);

        ByteBuf frame = Unpooled.buffer();
        int scanningSteps = 0;
        for (boolean complete = false; !complete; ) {
            ByteBuf chunk = Unpooled.buffer();
            complete = response.step(chunk);
            assertThat(chunk.readableBytes()).isLessThan(StreamedResponse.STEP_BYTES + 100);
            scanningSteps += chunk.isReadable() ? 0 : 1;
            frame.writeBytes(chunk);
        }

        assertThat(scanningSteps).as("steps that only measured").isPositive();
        assertThat(ByteBufUtil.getBytes(frame)).isEqualTo(expectedFrame(operation, parent.stat()));
    }

    private static byte[] expectedFrame(int operation, Stat stat) {
        ByteBuf frame = Unpooled.buffer();
        frame.writeInt(0).writeInt(XID).writeLong(ZXID.value()).writeInt(0).writeInt(NAMES.size());
        for (String name : NAMES) {
            byte[] bytes = name.getBytes(UTF_8);
            frame.writeInt(bytes.length).writeBytes(bytes);
        }
        if (operation == OpCode.GET_CHILDREN_2) {
            ReplyEncoder.writeStat(frame, stat);
        }
        return ByteBufUtil.getBytes(frame.setInt(0, frame.readableBytes() - Integer.BYTES));
    }
}
