package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.link.tls.PinnedLogin;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import picocli.CommandLine.Command;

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

    @Override
    int run(BlockingClient service) throws InterruptedException {
        PinnedLogin login = environment().root().pinnedLogin();
        List<X509Certificate> authorities = login == null || login.authorities().isEmpty()
                ? ClientInternals.authorities(service.forReads())
                : login.authorities();
        if (authorities.isEmpty()) {
            environment()
                    .console()
                    .printError("this connection has no certificate from a secret; pass --secret or --token-file");
            return Cli.REFUSED;
        }
        for (X509Certificate ca : authorities) {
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
