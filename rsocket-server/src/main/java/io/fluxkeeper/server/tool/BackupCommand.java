package io.fluxkeeper.server.tool;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.backup.BackupReader;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.link.file.OwnerOnly;
import io.fluxkeeper.server.admin.AdminListener;
import io.fluxkeeper.server.admin.BackupPage;
import io.fluxkeeper.server.migration.AtomicNewFile;
import io.fluxkeeper.server.migration.Tool;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fluxkeeper backup FILE}: downloads the state of a running ensemble from one peer, and verifies it. */
@Command(
        name = "fluxkeeper backup",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Writes the whole state of a running ensemble to a file, without downtime.",
            "`fluxkeeper server restore FILE` creates a new ensemble from that file.",
            ""
        },
        footer = {"", "Exit codes: 0 done, 1 refused or damaged, 2 wrong usage, 3 peer unreachable."})
final class BackupCommand extends Tool {
    static final String NAME = "backup";

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description =
                    "The backup file, which must not exist yet. Use - for standard output. With --keep, a directory.")
    private Path target = Path.of("");

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "Write a dated backup into the directory, and then delete all but this ensemble's latest N there.")
    private @Nullable Integer keep;

    @Option(
            names = "--allow-stale",
            description = "If the peer has no quorum, back up its last state, which may lack acknowledged writes.")
    private boolean allowStale;

    @Mixin
    private AdminPortOptions admin = new AdminPortOptions();

    /** Whether the peer has marked the backup as possibly stale. */
    private boolean stale;

    /** The peer is unreachable, or the connection was lost. */
    static final class NotReachedException extends IOException {
        private static final long serialVersionUID = 1L;

        private NotReachedException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** Blocks until the backup is written, verified and durable. The file has a temporary name until then. */
    @Override
    public void run(TerminalOutput out) throws IOException, InterruptedException {
        if (keep != null) {
            rotate(keep, out);
        } else if (target.toString().equals(STANDARD_STREAM)) {
            stream(out);
        } else if (Files.isDirectory(target)) {
            throw new IOException(target.toAbsolutePath() + " is a directory; name a file, or pass --keep N");
        } else {
            write(target, out);
        }
    }

    private void rotate(int count, TerminalOutput out) throws IOException, InterruptedException {
        if (count < 1) {
            throw new UsageException("--keep must be at least 1");
        } else if (allowStale) {
            throw new UsageException("a stale backup must not replace others; with --allow-stale, omit --keep");
        } else if (target.toString().isEmpty() || !Files.isDirectory(target)) {
            throw new UsageException("--keep needs an existing directory; create '" + target + "', or name another");
        }
        DatedBackups backups = new DatedBackups(target);
        Path file = backups.fileAt(Instant.now());
        write(file, out);
        backups.prune(file, count, out);
    }

    private void write(Path file, TerminalOutput out) throws IOException, InterruptedException {
        AtomicNewFile.requireAbsent(file);
        AtomicReference<StateMeta> meta = new AtomicReference<>();
        AtomicNewFile.write(file, unfinished -> {
            fetch(body -> {
                try (OutputStream written = Files.newOutputStream(unfinished)) {
                    body.transferTo(written);
                }
            });
            meta.set(new BackupFile(unfinished).check());
        });
        out.println("the state at " + Objects.requireNonNull(meta.get()).applied() + " is in " + file + ", "
                + Files.size(file) + " bytes" + (stale ? ", possibly stale" : ""));
    }

    /** Copies the backup to standard output, and verifies it on the way. */
    private void stream(TerminalOutput out) throws IOException {
        Path descriptor = Path.of("/proc/self/fd/1");
        if (Files.isSymbolicLink(descriptor)
                && Files.readSymbolicLink(descriptor).toString().matches("/dev/(pts/|tty).*")) {
            throw new UsageException("a backup is binary: redirect standard output, or name a file");
        }
        OwnerOnly.restrictStandardOutput();
        fetch(body -> new BackupReader(new BufferedInputStream(new CopyingInput(body, out), BackupFile.BUFFER_BYTES))
                .read(chunk -> {}));
    }

    private interface BodyReader {
        void read(InputStream body) throws IOException;
    }

    private void fetch(BodyReader reader) throws IOException {
        HttpURLConnection connection = admin.request(allowStale ? "/backup?allowStale=1" : "/backup");
        try {
            admin.connect(connection);
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                String why = refusal(connection);
                if (connection.getResponseCode() == HttpURLConnection.HTTP_UNAUTHORIZED) {
                    why += " (pass --secret, or the token with --token-file or --auth)";
                }
                throw new IOException(admin.address()
                        + (why.equals(AdminListener.HTTPS_REQUIRED)
                                ? " requires TLS; pass --ca FILE, or --tls for Java's default trust store, or the ensemble's --secret"
                                : " rejected the request: " + why));
            }
            try (InputStream body = connection.getInputStream()) {
                reader.read(body);
            } catch (IOException failed) {
                // The JDK has no type for a chunked response that the peer has aborted.
                throw "Premature EOF".equals(failed.getMessage())
                        ? new IOException(
                                admin.address()
                                        + " aborted the backup; its log says why. If its state file is damaged, try again when that is repaired, which a graceful restart completes",
                                failed)
                        : failed;
            }
            stale = connection.getHeaderField(BackupPage.STALE_HEADER) != null;
            if (stale) {
                new TerminalOutput(System.err)
                        .println("fluxkeeper: " + admin.address()
                                + " has no quorum, so this backup may lack acknowledged writes");
            }
        } catch (SocketException | SocketTimeoutException | UnknownHostException unreachable) {
            throw new NotReachedException(
                    "no response from " + admin.address() + " (" + unreachable.getMessage()
                            + "); is it the admin port, and does it need --ca?",
                    unreachable);
        } catch (SSLException handshake) {
            throw new IOException(
                    "TLS with " + admin.address() + " failed (" + handshake.getMessage()
                            + "); check that this is the admin port, then --ca or FLUXKEEPER_CA, and any --cert;"
                            + " pass --ca '' if the port has no TLS",
                    handshake);
        } finally {
            connection.disconnect();
        }
    }

    private static String refusal(HttpURLConnection connection) throws IOException {
        String status = "status " + connection.getResponseCode();
        try (InputStream body = connection.getErrorStream()) {
            return body == null
                    ? status
                    : new ObjectMapper().readTree(body).path("error").asText(status);
        } catch (JsonProcessingException notOurs) {
            return status + "; check that --admin is the admin port of a peer";
        }
    }
}
