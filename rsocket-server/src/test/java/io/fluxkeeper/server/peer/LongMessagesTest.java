package io.fluxkeeper.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.binary.BinaryReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LongMessagesTest {
    private final LongMessages incoming = new LongMessages();

    private static List<BinaryReader> framesOf(byte[] message) {
        List<BinaryReader> frames = new ArrayList<>();
        for (ByteBuf part : LongMessages.partsOf(message, message.length)) {
            frames.add(new BinaryReader(ByteBufUtil.getBytes(part)));
            part.release();
        }
        return frames;
    }

    @Test
    void consecutiveMessagesAreReassembledAtTheirLastPart() {
        for (int size : new int[] {3 * LaneStream.FRAME_BYTES, 2 * LaneStream.FRAME_BYTES + 1}) {
            byte[] message = new byte[size];
            new SplittableRandom(size).nextBytes(message);
            List<BinaryReader> frames = framesOf(message);

            assertThat(incoming.messagesOf(frames.get(0)).remaining()).isZero();
            assertThat(incoming.messagesOf(frames.get(1)).remaining()).isZero();
            assertThat(incoming.messagesOf(frames.get(2)).remainingEquals(message))
                    .isTrue();
        }
    }

    @Test
    void interleavedFramesAreRejected() {
        incoming.messagesOf(framesOf(new byte[3 << 20]).get(0));

        assertThatThrownBy(() -> incoming.messagesOf(framesOf(new byte[4 << 20]).get(0)))
                .hasMessageContaining("does not fit a message of");
        assertThatThrownBy(() -> incoming.messagesOf(new BinaryReader(new byte[9])))
                .hasMessageContaining("cut short");
    }
}
