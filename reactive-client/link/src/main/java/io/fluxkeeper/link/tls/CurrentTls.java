package io.fluxkeeper.link.tls;

import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What TLS files give at present. They are compared by content, since Kubernetes replaces a link and not the files. New ones
 * count for new connections, once they fit each other: key and certificate are seldom replaced at the same moment. Thread-safe.
 */
public final class CurrentTls {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentTls.class);

    private final TlsFiles files;
    private final Supplier<SslContext> read;
    private volatile SslContext context;

    /** Of the files as they were last read. Guarded by this, after the constructor. */
    private int contents;

    /**
     * Reads the files.
     *
     * @param read makes the context of them
     * @throws IllegalArgumentException naming a file that cannot be used
     */
    public CurrentTls(TlsFiles files, Supplier<SslContext> read) {
        this.files = files;
        this.read = read;
        this.contents = hashOfContents();
        this.context = read.get();
    }

    /** For a new connection. */
    public SslContext context() {
        return context;
    }

    /** Takes the files again if they have changed. Blocks while it reads them. */
    public synchronized void look() {
        int now = hashOfContents();
        if (now == contents) {
            return;
        }
        contents = now;
        try {
            context = read.get();
            LOG.info("new connections use what is now in {}", files.inWords());
        } catch (IllegalArgumentException notYet) {
            LOG.warn("the earlier TLS files stay in use: {}", notYet.getMessage());
        }
    }

    private int hashOfContents() {
        return Stream.of(files.certificate(), files.key(), files.ca())
                .mapToInt(CurrentTls::hashOf)
                .reduce(1, (all, one) -> 31 * all + one);
    }

    private static int hashOf(@Nullable Path file) {
        try {
            return file == null ? 0 : Arrays.hashCode(Files.readAllBytes(file));
        } catch (IOException gone) {
            return -1; // as between two versions of it
        }
    }
}
