package io.fluxkeeper.client.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "addauth",
        sortOptions = false,
        description = {
            "Adds a credential that all later commands in this shell use.",
            "The shell switches to a new session, so the old session's ephemeral znodes are deleted.",
            ""
        })
final class AddAuthCommand extends ServiceCommand {
    @Parameters(
            index = "0",
            paramLabel = "SCHEME",
            description = "The authentication scheme: user for an account of the ensemble,"
                    + " digest for a name and password listed in ACLs, or super for the operator.")
    private String scheme = "";

    @Parameters(
            index = "1",
            paramLabel = "PROOF",
            description = "The credential: NAME:PASSWORD, or the operator token if SCHEME is super.")
    private String proof = "";

    @Override
    int run(BlockingClient service) throws InterruptedException {
        service.authenticate(scheme, proof);
        return Cli.OK;
    }
}
