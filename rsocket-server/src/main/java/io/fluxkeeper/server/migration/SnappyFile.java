package io.fluxkeeper.server.migration;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.compression.DecompressionException;
import io.netty.handler.codec.compression.Snappy;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Decompresses snappy-java's stream format: a header, followed by length-prefixed blocks. */
final class SnappyFile extends InputStream {
    private static final byte[] MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};

    /** A sanity limit; snappy-java writes blocks of 32 KiB. */
    private static final int BLOCK_BYTES_MAX = 16 << 20;

    private final DataInputStream in;
    private ByteBuf block = Unpooled.EMPTY_BUFFER;

    /** @param in closed with this stream; if the constructor throws, the caller must close it */
    SnappyFile(InputStream in) throws IOException {
        this.in = new DataInputStream(in);
        if (!Arrays.equals(this.in.readNBytes(MAGIC.length), MAGIC)) {
            throw new DamagedFileException("the Snappy header is missing");
        }
        this.in.readLong(); // skip the version and the minimum compatible version
    }

    @Override
    public int read() throws IOException {
        return fill() ? block.readUnsignedByte() : -1;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, block.readableBytes());
        block.readBytes(into, from, count);
        return count;
    }

    /** Decompresses the next block if the current one is used up. Returns false at the end of the file. */
    private boolean fill() throws IOException {
        while (!block.isReadable()) {
            int first = in.read();
            if (first < 0) {
                return false;
            }
            int length = first << 24 | in.readUnsignedByte() << 16 | in.readUnsignedShort();
            if (length < 1 || length > BLOCK_BYTES_MAX) {
                throw new DamagedFileException("invalid Snappy block length: " + length);
            }
            byte[] packed = in.readNBytes(length);
            if (packed.length < length) {
                throw new EOFException("the file ends inside a Snappy block");
            }
            block = decompress(packed);
        }
        return true;
    }

    private static ByteBuf decompress(byte[] packed) throws IOException {
        ByteBuf whole = Unpooled.buffer(2 * packed.length);
        try {
            new Snappy().decode(Unpooled.wrappedBuffer(packed), whole);
        } catch (DecompressionException | IndexOutOfBoundsException damaged) {
            throw new IOException("a Snappy block is damaged", damaged);
        }
        return whole;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
