package io.fluxkeeper.server.process;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;

/**
 * Replaces {@link System#out} and {@link System#err} by streams that never block. That covers everything that writes to them, such as
 * Logback's console appenders, {@code java.util.logging} and stack traces.
 */
record StandardStreams(LogQueue out, LogQueue err) {
    static StandardStreams install() {
        StandardStreams streams =
                new StandardStreams(LogQueue.start("standard output"), LogQueue.start("standard error"));
        System.setOut(open(streams.out, FileDescriptor.out, System.out.charset()));
        System.setErr(open(streams.err, FileDescriptor.err, System.err.charset()));
        return streams;
    }

    private static PrintStream open(LogQueue queue, FileDescriptor descriptor, Charset charset) {
        return new PrintStream(new QueuedOutputStream(queue, new FileOutputStream(descriptor)), false, charset);
    }
}
