package io.fluxkeeper.server.fault;

/**
 * The commands of {@code docs/members.md}and {@code docs/backup.md} for each way of
 * changing a running service. {@link OperatorWays} runs them verbatim, each on its peer's machine, replacing the process
 * that runs there.
 */
final class ManualCommands {
    static final String START_ONE = """
            fluxkeeper server --id 1 --ensemble 1=10.0.0.1:7501:7401 --data /var/lib/fluxkeeper
            """;

    static final String START_THREE = """
            ENSEMBLE=1=10.0.0.1:7501:7401,2=10.0.0.2:7501:7401,3=10.0.0.3:7501:7401
            fluxkeeper server --id 1 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 2 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 3 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            """;

    /** Start the new peers first, then restart the existing ones one at a time. */
    static final String THREE_TO_FIVE = """
            ENSEMBLE=1=10.0.0.1:7501:7401,2=10.0.0.2:7501:7401,3=10.0.0.3:7501:7401,4=10.0.0.4:7501:7401,5=10.0.0.5:7501:7401
            fluxkeeper server --id 4 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 5 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 1 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 2 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 3 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            """;

    /** Run once with the other peers stopped. Later starts use {@link #START_ONE}. */
    static final String BACK_TO_ONE = """
            fluxkeeper server --id 1 --ensemble 1=10.0.0.1:7501:7401 --data /var/lib/fluxkeeper --accept-loss
            """;

    /** Peer 2 has moved with its data. The others restart one at a time. */
    static final String NEW_ADDRESS = """
            ENSEMBLE=1=10.0.0.1:7501:7401,2=10.0.0.4:7501:7401,3=10.0.0.3:7501:7401
            fluxkeeper server --id 2 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 1 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 3 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            """;

    static final String EMPTY = "rm -r /var/lib/fluxkeeper";

    /** Run on every machine while all peers are stopped. */
    static final String BACK_UP = "cp -a /var/lib/fluxkeeper /var/lib/fluxkeeper-copy";

    /** Run on every machine after {@link #EMPTY}, while all peers are stopped. */
    static final String RESTORE = "cp -a /var/lib/fluxkeeper-copy /var/lib/fluxkeeper";

    private ManualCommands() {}
}
