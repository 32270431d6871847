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
        System.setOut(open(streams.out, FileDescriptor.out, "stdout.encoding"));
        System.setErr(open(streams.err, FileDescriptor.err, "stderr.encoding"));
        return streams;
    }

    /** Chooses the charset as the JVM does. Before Java 19, the property has a prefix, and is set only for a terminal. */
    private static PrintStream open(LogQueue queue, FileDescriptor descriptor, String encodingProperty) {
        String encoding = System.getProperty(encodingProperty, System.getProperty("sun." + encodingProperty));
        Charset charset = encoding != null && Charset.isSupported(encoding)
                ? Charset.forName(encoding)
                : Charset.defaultCharset();
        return new PrintStream(new QueuedOutputStream(queue, new FileOutputStream(descriptor)), false, charset);
    }
}
