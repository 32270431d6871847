package io.fluxkeeper.client.cli;

import io.fluxkeeper.link.tls.PinnedLogin;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "ca",
        sortOptions = false,
        description = {
            "Prints the ensemble's CA certificates as PEM, for ZooKeeper's clients, curl and browsers. With --secret,"
                    + " it contacts no peer. With a token, it asks a peer that the token's CA has certified.",
            ""
        })
final class CaCommand extends ServiceCommand {
    private static final Base64.Encoder PEM_LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        PinnedLogin login = environment().root().pinnedLogin();
        if (login == null) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    "only the secret or a token can vouch for the CA; pass --secret or --token-file");
        }
        if (login.authorities().isEmpty()) {
            service.forReads();
        }
        for (X509Certificate ca : login.authorities()) {
            String pem = pem(ca);
            printLines(() -> pem.lines().toList(), () -> new JsonLine().put("certificate", pem));
        }
        return Cli.OK;
    }

    private static String pem(X509Certificate certificate) {
        try {
            return "-----BEGIN CERTIFICATE-----\n" + PEM_LINES.encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (CertificateEncodingException impossible) { // it was parsed from its encoding
            throw new IllegalStateException(impossible);
        }
    }
}
