package io.fluxkeeper.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.rsocket.RSocketErrorException;
import io.rsocket.exceptions.ConnectionErrorException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchingConnectionTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ByteBuf expected = Unpooled.buffer();
    private final List<ByteBuf> sent = new ArrayList<>();

    private final BatchingConnection connection = new BatchingConnection(
            new ForwardingConnection(null) {
                @Override
                public void sendErrorAndClose(RSocketErrorException error) {
                    channel.finish();
                }
            },
            channel);

    @Test
    void smallAndLargeFramesLeaveInOrderWithTheirLengths() {
        send(BatchingConnection.COPIED_BYTES_MAX);
        send(BatchingConnection.COPIED_BYTES_MAX + 1);
        for (int i = 0; i < BatchingConnection.BATCH_FRAMES_MAX; i++) {
            send(6);
        }

        assertThat(written()).isEqualTo(expected);
        assertThat(sent).allMatch(frame -> frame.refCnt() == 0);
    }

    @Test
    void framesForAClosedChannelAreReleased() {
        connection.sendErrorAndClose(new ConnectionErrorException("stopping"));
        channel.runPendingTasks();

        send(6);
        send(BatchingConnection.COPIED_BYTES_MAX + 1);

        assertThat(written().readableBytes()).isZero();
        assertThat(sent).allMatch(frame -> frame.refCnt() == 0);
    }

    private void send(int length) {
        ByteBuf frame = Unpooled.buffer().writeInt(sent.size()).writeZero(length - Integer.BYTES);
        expected.writeMedium(length).writeBytes(frame, 0, length);
        sent.add(frame);
        connection.sendFrame(1, frame);
    }

    private ByteBuf written() {
        channel.runPendingTasks();
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            all.writeBytes(part);
            part.release();
        }
        return all;
    }
}
