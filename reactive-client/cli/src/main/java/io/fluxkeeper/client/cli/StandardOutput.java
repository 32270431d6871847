package io.fluxkeeper.client.cli;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Remembers why a write failed, which {@link java.io.PrintStream} does not tell. */
final class StandardOutput extends OutputStream {
    /** The message of the system if the reader has gone, as with {@code | head}. That is no loss. */
    private static final String READER_ENDED = "Broken pipe";

    private final OutputStream target;
    private @Nullable String lost;

    StandardOutput(OutputStream target) {
        this.target = target;
    }

    /** Why output was lost, in the system's words; null if none was. */
    @Nullable String lost() {
        return READER_ENDED.equals(lost) ? null : lost;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            target.write(bytes, offset, length);
        } catch (IOException failed) {
            lost = failed.getMessage() == null ? failed.toString() : failed.getMessage();
            throw failed;
        }
    }
}
