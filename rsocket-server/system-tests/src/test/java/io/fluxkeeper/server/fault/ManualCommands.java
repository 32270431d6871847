package io.fluxkeeper.server.fault;

/**
 * The commands of {@code rsocket-server/docs/operations.md}, for each way in which a running service can be changed. {@link
 * OperatorWays} types them as they stand here, each on the machine of its peer, in the place of what runs there.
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

    /** What is new; then those that serve, one by one. */
    static final String THREE_TO_FIVE = """
            ENSEMBLE=1=10.0.0.1:7501:7401,2=10.0.0.2:7501:7401,3=10.0.0.3:7501:7401,4=10.0.0.4:7501:7401,5=10.0.0.5:7501:7401
            fluxkeeper server --id 4 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 5 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 1 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 2 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 3 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            """;

    /** Once, with the others stopped; from then on {@link #START_ONE}. */
    static final String BACK_TO_ONE = """
            fluxkeeper server --id 1 --ensemble 1=10.0.0.1:7501:7401 --data /var/lib/fluxkeeper --accept-loss
            """;

    /** Peer 2 has moved with its data; the others follow, one by one. */
    static final String NEW_ADDRESS = """
            ENSEMBLE=1=10.0.0.1:7501:7401,2=10.0.0.4:7501:7401,3=10.0.0.3:7501:7401
            fluxkeeper server --id 2 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 1 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            fluxkeeper server --id 3 --ensemble $ENSEMBLE --data /var/lib/fluxkeeper
            """;

    static final String EMPTY = "rm -r /var/lib/fluxkeeper";

    /** On every machine, while all peers are stopped. */
    static final String BACK_UP = "cp -a /var/lib/fluxkeeper /var/lib/fluxkeeper-copy";

    /** Likewise, after {@link #EMPTY}. */
    static final String RESTORE = "cp -a /var/lib/fluxkeeper-copy /var/lib/fluxkeeper";

    private ManualCommands() {}
}
