package io.fluxkeeper.link.tls;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's access to an ensemble with a secret. Each credential is pinned to a CA, and is released only to a peer
 * that this CA has certified. Host names are not verified, because the CA certifies only the ensemble's peers.
 * Thread-safe.
 */
public final class PinnedLogin {
    public static final String TOKEN_VARIABLE = "FLUXKEEPER_TOKEN";
    public static final String TOKEN_FILE_VARIABLE = "FLUXKEEPER_TOKEN_FILE";

    private static final Logger LOG = LoggerFactory.getLogger(PinnedLogin.class);
    private static final String OPERATOR_SCHEME = "super";

    /** A credential for the peers of one CA. */
    public record Login(KeyPin ca, String scheme, String credential) {
        @Override
        public String toString() {
            return "a login with the scheme " + scheme;
        }
    }

    /** The peer has a certificate from another CA. The message names the remedy. */
    public static final class OtherCaException extends CertificateException {
        private static final long serialVersionUID = 1L;

        private OtherCaException(Login login) {
            super(
                    login.scheme.equals(OPERATOR_SCHEME)
                            ? "the peer's certificate is not from this secret; check the address, and pass the secret"
                                    + " that the peers run with"
                            : "the peer's certificate is not from this token's ensemble; check the address, and if the"
                                    + " secret was rotated or replaced, get a new token with 'fluxkeeper users token'");
        }
    }

    private final ClientTls tls;
    private final @Nullable Supplier<List<Login>> reread;
    private volatile List<Login> logins;
    private volatile List<X509Certificate> authorities = List.of();
    private volatile boolean reloadFailed;

    /**
     * @param reread runs before each connection; null if the logins are fixed
     * @param files verifies the peers instead of the pins; null for none
     */
    private PinnedLogin(List<Login> first, @Nullable Supplier<List<Login>> reread, @Nullable ClientTls files) {
        this.logins = first;
        this.reread = reread;
        if (files == null) {
            SslContext context = pinnedContext();
            tls = new ClientTls(this::reload, () -> context, null, true);
        } else {
            Runnable reloadBoth = () -> {
                reload();
                files.reload().run();
            };
            tls = new ClientTls(reloadBoth, files.context(), files.serverName(), false);
        }
    }

    private SslContext pinnedContext() {
        try {
            return SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .protocols("TLSv1.3")
                    .trustManager(new Verifier())
                    .build();
        } catch (SSLException unsupported) {
            throw new UncheckedIOException(unsupported);
        }
    }

    /** A pipe, such as a shell's process substitution, can be read only once. */
    private static PinnedLogin ofFile(Path file, List<Login> first, Supplier<List<Login>> reread) {
        return new PinnedLogin(first, Files.isRegularFile(file) ? reread : null, null);
    }

    public static PinnedLogin of(Login login) {
        return new PinnedLogin(List.of(login), null, null);
    }

    /** @throws TlsFileException if the text is not a token */
    public static PinnedLogin ofToken(String token) {
        return of(login("the token", token));
    }

    /** @throws TlsFileException if the file is unreadable or has no token */
    public static PinnedLogin ofTokenFile(Path file) {
        return ofTokenFile(file, readToken(file));
    }

    /** Like {@link #ofTokenFile(Path)}, for a file that the caller has read already. */
    public static PinnedLogin ofTokenFile(Path file, String content) {
        return ofFile(
                file, List.of(login(file.toString(), content)), () -> List.of(login(file.toString(), readToken(file))));
    }

    /**
     * Takes the token from {@link #TOKEN_VARIABLE} or {@link #TOKEN_FILE_VARIABLE}.
     *
     * @throws IllegalArgumentException unless exactly one of them is set, and gives a token
     */
    public static PinnedLogin ofEnvironment(Map<String, String> environment) {
        String token = environment.getOrDefault(TOKEN_VARIABLE, "");
        String file = environment.getOrDefault(TOKEN_FILE_VARIABLE, "");
        if (token.isEmpty() == file.isEmpty()) {
            throw new IllegalArgumentException(
                    "exactly one of the variables " + TOKEN_VARIABLE + " and " + TOKEN_FILE_VARIABLE + " must be set");
        }
        return file.isEmpty() ? of(login(TOKEN_VARIABLE, token)) : ofTokenFile(Path.of(file));
    }

    /** @throws TlsFileException if the file is unreadable or not a secret */
    public static PinnedLogin ofSecret(Path file) {
        Secret secret = Secret.read(file);
        PinnedLogin operator = ofFile(file, logins(secret), () -> logins(Secret.read(file)));
        operator.authorities =
                secret.authorities().stream().map(Secret.Authority::certificate).toList();
        return operator;
    }

    /** Returns the text of a token file without its byte order mark and surrounding blanks. */
    public static String readToken(Path file) {
        return Pem.text(file).replaceFirst("^\u00ef\u00bb\u00bf", "").strip();
    }

    private static Login login(String source, String text) {
        Token token = Token.parse(source, text);
        return new Login(token.ca(), "user", token.user() + ":" + token.value());
    }

    private static List<Login> logins(Secret secret) {
        return secret.authorities().stream()
                .map(ca -> new Login(KeyPin.of(ca.certificate()), OPERATOR_SCHEME, ca.operatorToken()))
                .toList();
    }

    private void reload() {
        try {
            logins = reread == null ? logins : reread.get();
            reloadFailed = false;
        } catch (TlsFileException unusable) {
            if (!reloadFailed) {
                LOG.warn("keeping the previous credential, because {}", unusable.getMessage());
            }
            reloadFailed = true;
        }
    }

    /** Returns the operator token of a secret's current CA; null if this is an application's token. */
    public @Nullable String operatorToken() {
        Login current = logins.getFirst();
        return current.scheme.equals(OPERATOR_SCHEME) ? current.credential : null;
    }

    /** Returns a secret's login for peers that may serve clients with certificates of their own. */
    public PinnedLogin verifiedBy(ClientTls files) {
        return new PinnedLogin(logins, reread, files);
    }

    public ClientTls tls() {
        return tls;
    }

    /** Returns the credential for the peer that has presented this chain in a TLS handshake. */
    public Login loginAt(List<X509Certificate> chain) throws OtherCaException {
        List<Login> known = logins;
        Optional<Login> login =
                known.stream().filter(each -> each.ca.certifies(chain)).findFirst();
        if (login.isEmpty() && tls.pinned()) {
            throw new OtherCaException(known.getFirst());
        }
        return login.orElseGet(known::getFirst);
    }

    /** Returns the CAs of a secret, as first read; empty for a token. */
    public List<X509Certificate> authorities() {
        return authorities;
    }

    private final class Verifier implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            Login _ = loginAt(List.of(chain));
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("a client accepts no connections");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
