package io.fluxkeeper.core.replica.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.PeerMessageCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerFrameCodecTest {
    private final PeerFrameCodec codec = new PeerFrameCodec(List.of(new Numbers(1), new Numbers(64)));

    @Test
    void messagesOfSeveralCodecsRoundTripInOrder() {
        List<PeerMessage> sent = List.of(new Counted(1, 10), new Counted(64, 20), new Counted(1, 30));
        assertThat(codec.read(new BinaryReader(written(sent)))).isEqualTo(sent);
        assertThat(codec.read(new BinaryReader(new byte[0]))).isEmpty();
    }

    @Test
    void concatenatedFramesDecodeAsOneFrame() {
        BinaryWriter both = new BinaryWriter();
        for (byte[] frame : List.of(written(List.of(new Counted(1, 10))), written(List.of(new Counted(64, 20))))) {
            both.writeRaw(frame, 0, frame.length);
        }
        assertThat(codec.read(new BinaryReader(both.toByteArray())))
                .containsExactly(new Counted(1, 10), new Counted(64, 20));
    }

    @Test
    void messageWithoutACodecIsRejected() {
        assertThatThrownBy(() -> codec.write(new Counted(2, 1), new BinaryWriter()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no codec for");
    }

    @Test
    void unknownTagAndTruncatedFrameAreRejected() {
        assertThatThrownBy(() -> codec.read(new BinaryReader(new byte[] {2, 0, 0})))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessage("unknown peer message tag 2");
        byte[] whole = written(List.of(new Counted(1, 10), new Counted(64, 20)));
        for (int length = 1; length < whole.length; length++) {
            if (length == whole.length / 2) {
                continue; // the end of the first message
            }
            BinaryReader cut = new BinaryReader(whole, 0, length);
            assertThatThrownBy(() -> codec.read(cut)).isInstanceOf(MalformedBytesException.class);
        }
    }

    @Test
    void twoCodecsWithTheSameTagAreRejected() {
        assertThatThrownBy(() -> new PeerFrameCodec(List.of(new Numbers(5), new Numbers(5))))
                .hasMessage("peer message tag 5 is claimed by two codecs");
    }

    private byte[] written(List<PeerMessage> messages) {
        BinaryWriter out = new BinaryWriter();
        messages.forEach(message -> codec.write(message, out));
        return out.toByteArray();
    }

    private record Counted(int tag, long value) implements PeerMessage {
        @Override
        public Lane lane() {
            return Lane.LOG;
        }
    }

    /** A message family with a single tag. */
    private record Numbers(int tag) implements PeerMessageCodec {
        @Override
        public boolean owns(int other) {
            return other == tag;
        }

        @Override
        public boolean write(PeerMessage message, BinaryWriter out) {
            if (!(message instanceof Counted counted) || counted.tag != tag) {
                return false;
            }
            out.writeByte(tag).writeLong(counted.value);
            return true;
        }

        @Override
        public PeerMessage read(int read, BinaryReader in) {
            return new Counted(read, in.readLong());
        }
    }
}
