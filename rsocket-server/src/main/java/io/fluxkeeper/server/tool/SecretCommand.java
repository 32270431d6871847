package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.link.file.OwnerOnly;
import io.fluxkeeper.link.tls.Secret;
import io.fluxkeeper.link.tls.Secret.Authority;
import io.fluxkeeper.server.migration.Tool;
import io.fluxkeeper.server.tls.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code fluxkeeper secret}: prints a new secret, or one of the steps of a rotation. */
@Command(
        name = "fluxkeeper secret",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Prints a new secret for an ensemble: `fluxkeeper secret > secret`. Copy the file to each peer, and start the",
            "peers with --secret. Its holders are operators. Never redirect the output to the file that an option names.",
            ""
        })
final class SecretCommand extends Tool {
    static final String NAME = "secret";

    @Option(names = "--rotate", paramLabel = "FILE", description = "Print a new secret that still accepts this one.")
    private @Nullable Path rotate;

    @Option(names = "--retire", paramLabel = "FILE", description = "Print this rotated secret without its predecessor.")
    private @Nullable Path retire;

    @Option(
            names = "--operator-token",
            paramLabel = "FILE",
            description = "Print this secret's operator token, for the console and the HTTP API.")
    private @Nullable Path operatorToken;

    @Override
    public void run(TerminalOutput out) throws IOException {
        if (Stream.of(rotate, retire, operatorToken).filter(Objects::nonNull).count() > 1) {
            throw new UsageException("pass only one of --rotate, --retire and --operator-token");
        }
        String text = text();
        OwnerOnly.restrictStandardOutput();
        text.lines().forEach(out::println);
    }

    private String text() throws UsageException {
        if (rotate != null) {
            List<Authority> authorities = Secret.read(rotate).authorities();
            if (authorities.size() > 1) { // dropping the older CA would cut off the clients that still use it
                throw new UsageException(rotate + " is already being rotated; finish that with --retire first");
            }
            System.err.println("fluxkeeper: copy this one file to every peer; each run of --rotate makes another CA");
            return Certificates.pem(List.of(Certificates.newAuthority(), authorities.getFirst()));
        }
        if (retire != null) {
            return Certificates.pem(Secret.read(retire).authorities().subList(0, 1));
        }
        return operatorToken == null
                ? Certificates.newSecret()
                : Secret.read(operatorToken).authorities().getFirst().operatorToken();
    }
}
