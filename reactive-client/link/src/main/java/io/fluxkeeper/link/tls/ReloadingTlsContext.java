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
 * A TLS context that is reloaded when its files change. This class detects a change by hashing the files' contents,
 * because Kubernetes updates mounted files by swapping a symlink rather than by writing to them. A key and its
 * certificate are rarely replaced at the same instant, so they may briefly not match. The previous context stays in use
 * until they match again. A reload affects only new connections. Thread-safe.
 */
public final class ReloadingTlsContext {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingTlsContext.class);

    private final TlsFiles files;
    private final Supplier<SslContext> read;
    private volatile SslContext context;

    /** A hash of the files' contents when they were last read. Guarded by this, except in the constructor. */
    private int contents;

    /**
     * Loads the files.
     *
     * @param read builds the context from the files
     * @throws IllegalArgumentException if a file is unusable
     */
    public ReloadingTlsContext(TlsFiles files, Supplier<SslContext> read) {
        this.files = files;
        this.read = read;
        this.contents = hashOfContents();
        this.context = read.get();
    }

    /** The context to use for a new connection. */
    public SslContext context() {
        return context;
    }

    /** Reloads the files if they have changed. Blocks on file I/O. */
    public synchronized void reloadIfChanged() {
        int now = hashOfContents();
        if (now == contents) {
            return;
        }
        contents = now;
        try {
            context = read.get();
            LOG.info("reloaded the TLS files for new connections: {}", files.describe());
        } catch (IllegalArgumentException notYet) {
            LOG.warn("cannot reload the TLS files; keeping the previous ones: {}", notYet.getMessage());
        }
    }

    private int hashOfContents() {
        return Stream.of(files.certificate(), files.key(), files.ca())
                .mapToInt(ReloadingTlsContext::hashOf)
                .reduce(1, (all, one) -> 31 * all + one);
    }

    private static int hashOf(@Nullable Path file) {
        try {
            return file == null ? 0 : Arrays.hashCode(Files.readAllBytes(file));
        } catch (IOException gone) {
            return -1; // e.g. while the file is being replaced
        }
    }
}
