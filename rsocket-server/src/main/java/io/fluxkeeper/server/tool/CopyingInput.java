package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.TerminalOutput;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** An input stream that writes everything that is read to a command's output. */
final class CopyingInput extends InputStream {
    private final InputStream in;
    private final TerminalOutput out;

    CopyingInput(InputStream in, TerminalOutput out) {
        this.in = in;
        this.out = out;
    }

    @Override
    public int read() throws IOException {
        byte[] one = readNBytes(1);
        return one.length == 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = in.read(bytes, offset, length);
        if (count > 0) {
            out.writeVerbatim(Arrays.copyOfRange(bytes, offset, offset + count));
            Tools.requireWritten(out);
        }
        return count;
    }
}
