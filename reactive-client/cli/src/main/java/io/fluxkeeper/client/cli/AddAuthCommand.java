package io.fluxkeeper.client.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "addauth",
        sortOptions = false,
        description = {
            "Proves who you are for the rest of the shell, in addition to earlier proofs.",
            "The shell goes on in a new session, so its ephemeral znodes are deleted.",
            ""
        })
final class AddAuthCommand extends ServiceCommand {
    @Parameters(index = "0", paramLabel = "SCHEME", description = "digest, user or super.")
    private String scheme = "";

    @Parameters(index = "1", paramLabel = "PROOF", description = "NAME:PASSWORD; of super, the operator token.")
    private String proof = "";

    @Override
    int run(Service service) throws InterruptedException {
        service.authenticate(scheme, proof);
        return Cli.OK;
    }
}
