package io.fluxkeeper.client.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "addauth",
        sortOptions = false,
        description = {
            "Adds a credential for the rest of the shell.",
            "The shell switches to a new session, so its ephemeral znodes are deleted.",
            ""
        })
final class AddAuthCommand extends ServiceCommand {
    @Parameters(index = "0", paramLabel = "SCHEME", description = "digest, user or super.")
    private String scheme = "";

    @Parameters(index = "1", paramLabel = "PROOF", description = "NAME:PASSWORD, or the operator token for super.")
    private String proof = "";

    @Override
    int run(BlockingClient service) throws InterruptedException {
        service.authenticate(scheme, proof);
        return Cli.OK;
    }
}
