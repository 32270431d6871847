package io.fluxkeeper.client.cli;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Records why a write failed, which {@link java.io.PrintStream} does not expose. */
final class StandardOutput extends OutputStream {
    /**
     * The OS error message for writing to a pipe whose reader has exited, as {@code head} does. The reader wanted no
     * more output, so {@link #lost()} does not report this error.
     */
    private static final String READER_ENDED = "Broken pipe";

    private final OutputStream target;
    private @Nullable String lost;

    StandardOutput(OutputStream target) {
        this.target = target;
    }

    /** Returns the OS error that caused output to be lost, or null if none was lost. */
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
