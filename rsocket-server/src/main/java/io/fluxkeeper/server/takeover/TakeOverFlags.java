package io.fluxkeeper.server.takeover;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of a take-over. They are parsed before logging is configured, so this class must create no logger. */
public final class TakeOverFlags {
    @Option(
            names = "--take-over",
            paramLabel = "ZOO.CFG",
            description =
                    "Follow the ZooKeeper server on this machine, and replace it with its sessions when all ZooKeeper servers have stopped.")
    private @Nullable Path zooCfg;

    @Option(
            names = "--take-over-ports",
            paramLabel = "PORT",
            split = ",",
            description =
                    "The ports at which the peers coordinate a take-over, in the order of their ids; default 7700 + id.")
    private List<Integer> ports = new ArrayList<>();

    /** Call only after the log's format has been selected, because the first logger fixes it. */
    public TakeOver toTakeOver() {
        return new TakeOver(zooCfg, ports);
    }
}
