package io.fluxkeeper.server.tool;

import io.fluxkeeper.client.options.Context;
import io.fluxkeeper.client.options.ContextException;
import io.fluxkeeper.client.options.ContextFile;
import io.fluxkeeper.client.options.Durations;
import io.fluxkeeper.client.options.TokenChoice;
import io.fluxkeeper.link.tls.Password;
import io.fluxkeeper.link.tls.PinnedLogin;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.server.migration.Tool;
import io.fluxkeeper.server.tls.HostnameMatcher;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The command-line options for connecting to a peer's admin port. An explicit option overrides {@code --context}, which
 * overrides environment variables. The default context is ignored, as in every command that is given a peer's address,
 * so that its credentials are not sent to another ensemble.
 */
final class AdminPortOptions {
    private static final int CONNECT_MILLIS_MAX = 10_000;

    @Option(
            names = "--admin",
            required = true,
            paramLabel = "HOST:PORT",
            description = "The admin port of a peer, preferably a follower.")
    private String address = "";

    @Option(
            names = {"-c", "--connect"},
            paramLabel = "PEERS",
            description = "Ignored; use --admin. Accepted only so that all commands can share their options.")
    @SuppressWarnings("UnusedVariable")
    private @Nullable String clientPorts;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "Use the credentials and TLS options of this saved CLI context.")
    private @Nullable String contextName;

    @Option(
            names = "--auth",
            paramLabel = "user:NAME:TOKEN",
            description = "The token of a user listed in access.super. Default: FLUXKEEPER_AUTH")
    private @Nullable String auth;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "A file with the token of a user listed in access.super, or operator.token in the peer's"
                    + " data directory. Default: FLUXKEEPER_TOKEN or FLUXKEEPER_TOKEN_FILE")
    private @Nullable Path tokenFile;

    @Option(
            names = "--secret",
            paramLabel = "FILE",
            description = "The ensemble's secret. Default: FLUXKEEPER_SECRET_FILE")
    private @Nullable Path secret;

    @Option(names = "--tls", description = "Connect over TLS, using Java's default trust store.")
    private boolean tls;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "Connect over TLS, trusting these CA certificates (PEM). Default: FLUXKEEPER_CA")
    private @Nullable Path ca;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "The client certificate (PEM). Default: FLUXKEEPER_CERT")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "The certificate's private key. Default: FLUXKEEPER_KEY, or the --cert file")
    private @Nullable Path key;

    @Option(
            names = "--server-name",
            paramLabel = "NAME",
            description = "The host name to verify in the peer's certificate.")
    private @Nullable String serverName;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "How long to wait if the peer sends no data. Default: ${DEFAULT-VALUE}")
    private String timeout = "60s";

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    private Context context = new Context("", new TreeMap<>());
    private @Nullable PinnedLogin login;

    /** The bearer token; null if there is none, or if it depends on the CA that the peer presents. */
    private @Nullable String token;

    String address() {
        return address;
    }

    /**
     * Prepares a request. Uses HttpURLConnection because {@code java.net.http} has no read timeout for a response body.
     */
    HttpURLConnection request(String path) throws IOException {
        int timeoutMillis;
        try {
            if (contextName != null) {
                context =
                        ContextFile.read(ContextFile.location(System.getenv())).get(contextName);
            }
            timeoutMillis = (int) Math.max(1, Durations.timeout(timeout).toMillis());
            TokenChoice choice = tokenChoice();
            login = choice.login();
            token = userToken();
            token = token == null && choice.unpinned() != null
                    ? choice.unpinned().get()
                    : token;
            if (login != null && login.operatorToken() != null && tlsFiles() != null) {
                token = Objects.requireNonNullElse(
                        token, login.operatorToken()); // the peer has a certificate of its own
                login = null;
            }
        } catch (ContextException | IllegalArgumentException wrong) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(), String.valueOf(wrong.getMessage()), wrong);
        }
        TlsFiles files = login == null ? tlsFiles() : null;
        URI page = URI.create((files == null && login == null ? "http://" : "https://") + address + path);
        if (page.getPort() < 0) {
            throw new Tool.UsageException("--admin must be HOST:PORT, not " + address);
        }
        HttpURLConnection connection = (HttpURLConnection) page.toURL().openConnection();
        connection.setConnectTimeout(Math.min(CONNECT_MILLIS_MAX, timeoutMillis));
        connection.setReadTimeout(timeoutMillis);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "*/*");
        if (files != null) {
            useTls(connection, files.forClient());
        }
        if (token != null) {
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        return connection;
    }

    private static void useTls(URLConnection connection, SslContext context) {
        if (connection instanceof HttpsURLConnection https && context instanceof JdkSslContext jdk) {
            https.setSSLSocketFactory(jdk.context().getSocketFactory());
        }
    }

    private static HttpsURLConnection pinned(URLConnection connection, PinnedLogin login) {
        HttpsURLConnection https = (HttpsURLConnection) connection;
        useTls(https, login.tls().context().get());
        https.setHostnameVerifier((host, session) -> true); // the CA certifies only the ensemble's peers
        return https;
    }

    /** Finds the credential for the peer's CA with a handshake of its own, because headers are set before connecting. */
    private static PinnedLogin.Login loginAtPeerOf(HttpURLConnection connection, PinnedLogin login) throws IOException {
        HttpsURLConnection probe = pinned(connection.getURL().openConnection(), login);
        probe.setConnectTimeout(connection.getConnectTimeout());
        probe.setReadTimeout(connection.getReadTimeout());
        try {
            probe.connect();
            return login.loginAt(Stream.of(probe.getServerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList());
        } catch (SSLException | PinnedLogin.OtherCaException failed) {
            Throwable why = failed.getCause() instanceof PinnedLogin.OtherCaException other ? other : failed;
            throw new IOException(
                    "TLS with " + connection.getURL().getAuthority() + " failed: " + why.getMessage(), failed);
        } finally {
            probe.disconnect();
        }
    }

    /** Connects and verifies the peer, without sending the request yet. */
    void connect(HttpURLConnection connection) throws IOException {
        if (login != null) {
            PinnedLogin.Login chosen = loginAtPeerOf(connection, login);
            connection.setRequestProperty(
                    "Authorization", "Bearer " + Objects.requireNonNullElse(token, chosen.credential()));
            pinned(connection, PinnedLogin.of(chosen)).connect();
            return;
        }
        String name = serverName();
        if (name == null || !(connection instanceof HttpsURLConnection https)) {
            connection.connect();
            return;
        }
        https.setHostnameVerifier((host, session) -> isValidFor(session, name));
        https.connect();
        // Check the name again: the JDK skips the hostname verifier if the certificate matches the URL's host.
        if (!HostnameMatcher.matches((X509Certificate) https.getServerCertificates()[0], name)) {
            throw new IOException("the certificate of " + address + " is not valid for " + name + " (--server-name)");
        }
    }

    private static boolean isValidFor(SSLSession session, String name) {
        try {
            return HostnameMatcher.matches((X509Certificate) session.getPeerCertificates()[0], name);
        } catch (SSLPeerUnverifiedException noCertificate) {
            return false;
        }
    }

    private @Nullable String serverName() {
        return serverName == null ? context.get("server-name") : serverName;
    }

    /** Returns the TLS files to connect with, or null for a connection without TLS. */
    private @Nullable TlsFiles tlsFiles() {
        Path trusted = file("ca", ca);
        Path own = file("cert", certificate);
        boolean secure = tls
                || Boolean.parseBoolean(context.get("tls"))
                || trusted != null
                || own != null
                || serverName() != null;
        return secure
                ? new TlsFiles(
                        own,
                        own == null ? null : Objects.requireNonNullElse(file("key", key), own),
                        trusted,
                        Password.parse(System.getenv("FLUXKEEPER_KEY_PASSWORD")),
                        Password.parse(System.getenv("FLUXKEEPER_CA_PASSWORD")))
                : null;
    }

    private TokenChoice tokenChoice() {
        return tokenFile != null || secret != null
                ? TokenChoice.of(tokenFile, secret, Map.of())
                : TokenChoice.of(context.file(Context.TOKEN_FILE), context.file(Context.SECRET), System.getenv());
    }

    /** Returns the token of {@code --auth}, unless a token or secret is typed, or is in the same context. Any other one then only verifies the peer. */
    private @Nullable String userToken() {
        if (tokenFile != null
                || secret != null
                || auth == null
                        && context.get(Context.AUTH) != null
                        && (context.get(Context.TOKEN_FILE) != null || context.get(Context.SECRET) != null)) {
            return null;
        }
        if (auth != null && !auth.isEmpty() && !auth.startsWith(Context.USER)) {
            throw new IllegalArgumentException(
                    "--auth must be user:NAME:TOKEN: the admin port does not accept passwords");
        }
        String credential = Objects.requireNonNullElse(
                auth == null ? context.credential(System.getenv()) : auth, variable(Context.AUTH));
        return credential.startsWith(Context.USER) ? credential.substring(Context.USER.length()) : null;
    }

    /**
     * Returns the file named by the option, the context or the environment, in that order. Returns null if the name is
     * missing or empty.
     */
    private @Nullable Path file(String option, @Nullable Path given) {
        Path file = Objects.requireNonNullElse(given == null ? context.file(option) : given, Path.of(variable(option)));
        return file.toString().isEmpty() ? null : file;
    }

    private static String variable(String option) {
        String name = Context.VARIABLES.get(option);
        return name == null ? "" : System.getenv().getOrDefault(name, "");
    }
}
