package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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

    @Option(
            names = "--dry-run",
            description =
                    "With --take-over: rehearse with the other peers, print each check, and exit with 0 or 1. Never takes over.")
    private boolean dryRun;

    @Option(names = "--json", description = "With --dry-run: print the checks as JSON.")
    private boolean json;

    /** @throws ConfigException if a flag lacks the one that it belongs to */
    public boolean isDryRun() {
        if ((dryRun && zooCfg == null) || (json && !dryRun)) {
            throw new ConfigException("--dry-run needs --take-over, and --json needs --dry-run");
        }
        return dryRun;
    }

    /** Rehearses the take-over, and returns whether all checks have passed. Call only if {@link #isDryRun}. */
    public boolean dryRun(ServerConfig config, PrintStream out) {
        try {
            return new DryRun(config, Objects.requireNonNull(zooCfg), ports, DryRun.START_WAIT_MAX)
                    .run(new TerminalOutput(out), json);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted during the dry run", interrupted);
        } finally {
            out.flush();
        }
    }

    /** Call only after the log's format has been selected, because the first logger fixes it. */
    public TakeOver toTakeOver() {
        return new TakeOver(zooCfg, ports);
    }
}
