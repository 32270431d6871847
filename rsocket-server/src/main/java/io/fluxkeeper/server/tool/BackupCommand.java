package io.fluxkeeper.server.tool;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.migration.AtomicNewFile;
import io.fluxkeeper.server.migration.Tool;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code fluxkeeper backup FILE}: downloads the state of a running ensemble from one peer, and verifies it. */
@Command(
        name = "fluxkeeper backup",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Writes the whole state of a running ensemble to a file, without downtime.",
            "`fluxkeeper server restore FILE` creates a new ensemble from it.",
            ""
        },
        footer = {"", "Exit codes: 0 done, 1 refused or damaged, 2 wrong usage, 3 peer unreachable."})
final class BackupCommand extends Tool {
    static final String NAME = "backup";

    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int READ_TIMEOUT_MILLIS = 60_000;

    @Parameters(index = "0", paramLabel = "FILE", description = "The backup file, which must not exist yet.")
    private Path file = Path.of("");

    @Option(
            names = "--admin",
            required = true,
            paramLabel = "HOST:PORT",
            description = "The admin port of a peer, preferably a follower.")
    private String admin = "";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "The token file: operator.token in the peer's data directory, or a file"
                    + " with an operator's NAME:TOKEN.")
    private @Nullable Path tokenFile;

    @Option(names = "--ca", paramLabel = "FILE", description = "Connect by TLS, trusting these CA certificates (PEM).")
    private @Nullable Path ca;

    @Option(names = "--cert", paramLabel = "FILE", description = "The client certificate and its key (PEM).")
    private @Nullable Path certificate;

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
        AtomicNewFile.requireAbsent(file);
        AtomicReference<StateMeta> meta = new AtomicReference<>();
        AtomicNewFile.write(file, unfinished -> {
            fetch(unfinished);
            meta.set(new BackupFile(unfinished).check());
        });
        out.println("the state at " + Objects.requireNonNull(meta.get()).applied() + " is in " + file + ", "
                + Files.size(file) + " bytes");
    }

    private void fetch(Path to) throws IOException {
        HttpURLConnection connection = connection();
        try {
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException(admin + " rejected the request: " + refusal(connection));
            }
            try (InputStream body = connection.getInputStream();
                    OutputStream written = Files.newOutputStream(to)) {
                body.transferTo(written);
            }
        } catch (SocketException | SocketTimeoutException | UnknownHostException unreachable) {
            throw new NotReachedException(
                    "no response from " + admin + " (" + unreachable.getMessage()
                            + "); is it the admin port, and does it need --ca?",
                    unreachable);
        } finally {
            connection.disconnect();
        }
    }

    /** Uses HttpURLConnection because {@code java.net.http} has no read timeout for a response body. */
    private HttpURLConnection connection() throws IOException {
        boolean secure = ca != null || certificate != null;
        URI page = URI.create((secure ? "https://" : "http://") + admin + "/backup");
        if (page.getPort() < 0) {
            throw new IOException("--admin must be HOST:PORT, not " + admin);
        }
        HttpURLConnection connection = (HttpURLConnection) page.toURL().openConnection();
        connection.setConnectTimeout(CONNECT_MILLIS_MAX);
        connection.setReadTimeout(READ_TIMEOUT_MILLIS);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "*/*");
        if (connection instanceof HttpsURLConnection https
                && new TlsFiles(certificate, certificate, ca).forClient() instanceof JdkSslContext tls) {
            https.setSSLSocketFactory(tls.context().getSocketFactory());
        }
        if (tokenFile != null) {
            connection.setRequestProperty(
                    "Authorization", "Bearer " + Files.readString(tokenFile).strip());
        }
        return connection;
    }

    private static String refusal(HttpURLConnection connection) throws IOException {
        String status = "status " + connection.getResponseCode();
        try (InputStream body = connection.getErrorStream()) {
            return body == null
                    ? status
                    : new ObjectMapper().readTree(body).path("error").asText(status);
        } catch (JsonProcessingException notOurs) {
            return status + "; is it the admin port of a peer?";
        }
    }
}
