package io.fluxkeeper.server.tls;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.options.TokenChoice;
import io.fluxkeeper.link.tls.KeyPin;
import io.fluxkeeper.link.tls.PinnedLogin;
import io.fluxkeeper.link.tls.Secret;
import io.fluxkeeper.link.tls.Secret.Authority;
import io.fluxkeeper.link.tls.TlsFileException;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.fluxkeeper.link.tls.Token;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how secrets and tokens are read, and which peers get their credentials. */
class PinnedLoginTest {
    private static final Authority OLD = Certificates.newAuthority();
    private static final Authority NEW = Certificates.newAuthority();
    private static final String VALUE = "0123456789abcdef".repeat(4);

    @TempDir
    private Path directory;

    private static TlsMaterial peerOf(Authority... authorities) {
        return Certificates.ofPeer(new Secret(List.of(authorities)), "peer", List.of("elsewhere.invalid"));
    }

    private static String tokenOf(Authority authority) {
        return new Token("anna", VALUE, KeyPin.of(authority.certificate())).text();
    }

    private Path file(byte[] content) throws IOException {
        return Files.write(Files.createTempFile(directory, "", ""), content);
    }

    private Path file(String content) throws IOException {
        return file(content.getBytes(UTF_8));
    }

    private static List<byte[]> asEditorsSave(String text) {
        String windows = (text + "\n\n").replace("\n", " \r\n");
        return List.of(
                text.getBytes(UTF_8), ("\uFEFF" + windows).getBytes(UTF_8), ("\uFEFF" + windows).getBytes(UTF_16LE));
    }

    @Test
    void filesAreReadAsEditorsSaveThem() throws Exception {
        for (byte[] saved : asEditorsSave(Certificates.pem(List.of(NEW, OLD)))) {
            assertThat(Secret.read(file(saved)).authorities())
                    .extracting(Authority::operatorToken)
                    .containsExactly(NEW.operatorToken(), OLD.operatorToken());
        }
        for (byte[] saved : asEditorsSave(tokenOf(OLD))) {
            assertThat(PinnedLogin.ofTokenFile(file(saved))
                            .loginAt(peerOf(OLD).chain())
                            .credential())
                    .isEqualTo("anna:" + VALUE);
        }
    }

    @Test
    void anythingElseIsNoSecret() {
        String both = Certificates.pem(List.of(NEW, OLD));
        for (String text : List.of(
                "",
                tokenOf(OLD),
                both.substring(0, both.indexOf("-----BEGIN PRIVATE")),
                both.substring(0, both.lastIndexOf("-----BEGIN CERTIFICATE") + 100),
                Certificates.pem(List.of(new Authority(NEW.certificate(), OLD.key()))))) {
            assertThatThrownBy(() -> Secret.parse(text))
                    .isInstanceOf(TlsFileException.class)
                    .hasMessageContaining("'fluxkeeper secret'");
        }
    }

    @Test
    void aDamagedTokenOrASecretIsNeitherSentUnpinnedNorQuoted() throws Exception {
        for (String text : List.of(tokenOf(OLD).substring(0, 100), Certificates.pem(List.of(OLD)))) {
            Path file = file(text);
            assertThatThrownBy(() -> TokenChoice.of(file, null, Map.of()))
                    .hasMessageContaining("users token")
                    .hasMessageNotContainingAny(VALUE, "BEGIN");
        }
    }

    @Test
    void nothingPrintsItsCredential() throws Exception {
        PinnedLogin login = PinnedLogin.ofToken(tokenOf(OLD));

        assertThat(List.of(
                                Token.tryParse(tokenOf(OLD)),
                                login,
                                login.loginAt(peerOf(OLD).chain()))
                        .toString())
                .doesNotContain(VALUE);
        assertThat(new Secret(List.of(OLD)))
                .hasToString("Secret[authorities=[" + OLD.certificate().getSubjectX500Principal() + "]]");
    }

    @Test
    void anOptionOverridesTheEnvironmentWhereATokenOverridesTheSecret() throws Exception {
        Path secret = file(Certificates.pem(List.of(OLD)));
        Path token = file(tokenOf(OLD));
        Map<String, String> operator = Map.of("FLUXKEEPER_SECRET_FILE", secret.toString());
        Map<String, String> both =
                Map.of("FLUXKEEPER_SECRET_FILE", secret.toString(), "FLUXKEEPER_TOKEN", tokenOf(OLD));

        assertThat(TokenChoice.of(null, null, operator).login().operatorToken()).isNotNull();
        assertThat(TokenChoice.of(token, null, operator).login().operatorToken())
                .isNull();
        assertThat(TokenChoice.of(null, null, both).login().operatorToken()).isNull();
        assertThat(TokenChoice.of(null, secret, both).login().operatorToken()).isNotNull();
        assertThat(TokenChoice.of(Path.of(""), null, both).login()).isNull();
        assertThatThrownBy(() -> TokenChoice.of(token, secret, Map.of())).hasMessageContaining("not both");
        assertThatThrownBy(() -> PinnedLogin.ofEnvironment(operator)).hasMessageContaining("FLUXKEEPER_TOKEN");
    }

    @Test
    void duringARotationAPeerGetsOnlyTheOperatorTokenOfACaThatCertifiesIt() throws Exception {
        PinnedLogin rotated = PinnedLogin.ofSecret(file(Certificates.pem(List.of(NEW, OLD))));
        PinnedLogin behind = PinnedLogin.ofSecret(file(Certificates.pem(List.of(OLD))));

        assertThat(rotated.loginAt(peerOf(OLD).chain()).credential()).isEqualTo(OLD.operatorToken());
        assertThat(rotated.loginAt(peerOf(NEW, OLD).chain()).credential()).isEqualTo(NEW.operatorToken());
        assertThat(rotated.loginAt(peerOf(NEW).chain()).credential()).isEqualTo(NEW.operatorToken());
        assertThat(behind.loginAt(peerOf(NEW, OLD).chain()).credential()).isEqualTo(OLD.operatorToken());
        assertThatThrownBy(() -> behind.loginAt(peerOf(NEW).chain())).hasMessageContaining("not from this secret");
    }

    @Test
    void aPeerOfTheTokensCaIsAcceptedUnderAnyHostName() throws Exception {
        assertThat(isSentAnything(peerOf(OLD))).isTrue();
        assertThat(isSentAnything(peerOf(NEW, OLD))).isTrue();
    }

    @Test
    void aServerThatOnlyShowsTheTokensCaIsSentNothing() throws Exception {
        TlsMaterial other = peerOf(NEW);
        List<X509Certificate> chain = Stream.concat(other.chain().stream(), Stream.of(OLD.certificate()))
                .toList();

        assertThat(isSentAnything(new TlsMaterial(other.key(), chain, List.of())))
                .isFalse();
    }

    private static boolean isSentAnything(TlsMaterial material) throws IOException {
        JdkSslContext context = (JdkSslContext) material.forServer(ClientAuth.NONE, "TLSv1.3");
        try (ServerSocket server =
                context.context().getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout((int) SOON.toMillis());
            FluxkeeperClientBuilder builder = FluxkeeperClient.builder()
                    .addresses("127.0.0.1:" + server.getLocalPort())
                    .connectTimeout(SOON)
                    .token(tokenOf(OLD));
            FluxkeeperClient client = builder.start();
            try (Socket socket = server.accept()) {
                try {
                    return socket.getInputStream().read() >= 0;
                } catch (IOException handshakeAborted) {
                    return false;
                }
            } finally {
                client.close().block(SOON);
            }
        }
    }
}
