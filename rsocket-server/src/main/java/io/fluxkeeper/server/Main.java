package io.fluxkeeper.server;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.link.process.Signals;
import io.fluxkeeper.link.process.SystemText;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.process.DataOverride;
import io.fluxkeeper.server.process.Flags;
import io.fluxkeeper.server.process.HeapExhausted;
import io.fluxkeeper.server.process.NetworkWait;
import io.fluxkeeper.server.process.ProcessLogging;
import io.fluxkeeper.server.process.SystemdNotifier;
import io.fluxkeeper.server.runtime.PeerAssembly;
import io.fluxkeeper.server.runtime.PeerComponents;
import io.fluxkeeper.server.runtime.PortSecurity;
import io.fluxkeeper.server.takeover.TakeOver;
import io.fluxkeeper.server.takeover.TakeOverFlags;
import io.fluxkeeper.server.tool.Tools;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import reactor.core.scheduler.Schedulers;

/** The server's entry point: reads the flags and the configuration file, and runs a peer until it stops. */
public final class Main {
    /** The exit code when the peer stopped on request. */
    static final int OK = 0;
    /**
     * The exit code when startup failed: a port is in use, or the data directory is locked or belongs to another peer
     * or ensemble.
     */
    public static final int CANNOT_START = 1;
    /** The exit code when the configuration is invalid. */
    public static final int WRONG_CONFIGURATION = 2;
    /** The exit code when the backup command could not reach the peer or lost the connection. */
    public static final int NOT_REACHED = 3;
    /** The exit code when a component failed while the peer was running (EX_SOFTWARE in sysexits.h). */
    public static final int FAILED = 70;

    /** The exit code that asks systemd for a restart, because the network is not ready (EX_TEMPFAIL in sysexits.h). */
    static final int TRY_AGAIN = 75;

    /**
     * The system property that controls Netty's leak detection. By default, leak detection samples every 128th buffer,
     * which costs 2% of CPU time. The server disables it; the tests track every buffer.
     */
    private static final String LEAK_DETECTION = "io.netty.leakDetection.level";

    /**
     * The heap size from which the server makes Netty pool large buffers. By default, Netty pools them only if the heap
     * exceeds 512 MiB. Without pooling, Netty allocates and clears a new buffer every time.
     */
    private static final long POOLING_HEAP_MIN = 384L << 20;

    /**
     * Time added to the shutdown timeout for closing files and sockets. After that, the process exits even if the peer
     * has not stopped.
     */
    private static final Duration CLOSING_TIME = Duration.ofSeconds(5);

    private static final Duration WARM_UP_TIME_MAX = Duration.ofSeconds(30);

    private final PrintStream out;
    private final PrintStream err;
    private final Supplier<PeerComponents> parts;
    private final HostProcess process;
    private final Consumer<ServerConfig> warmup;

    /** @param warmup warms up the failover code; called once the peer has opened its ports */
    Main(
            PrintStream out,
            PrintStream err,
            Supplier<PeerComponents> parts,
            HostProcess process,
            Consumer<ServerConfig> warmup) {
        this.out = out;
        this.err = err;
        this.parts = parts;
        this.process = process;
        this.warmup = warmup;
    }

    public static void main(String[] args) {
        if (!namesTool(args)) {
            ProcessLogging.queueOutput();
        }
        configureProcess();
        System.exit(execute(args));
    }

    /** Applies the settings that affect the whole JVM. An embedded peer leaves these settings to the application. */
    static void configureProcess() {
        setPropertyIfAbsent(ProcessLogging.CONFIGURATION_FILE, "fluxkeeper-logback.xml");
        setPropertyIfAbsent(LEAK_DETECTION, "disabled");
        // Netty's JFR event classes cannot be stored in the class data sharing archive.
        setPropertyIfAbsent("io.netty.jfr.enabled", "false");
        setPropertyIfAbsent(
                "io.netty.allocator.lowMemory",
                Boolean.toString(Runtime.getRuntime().maxMemory() < POOLING_HEAP_MIN));
        HeapExhausted.installHandler();
    }

    /**
     * Like {@link #main}, but does not exit the JVM.
     *
     * @return the exit code
     */
    public static int execute(String... args) {
        return new Main(System.out, System.err, PeerAssembly::new, new ThisProcess(), PeerAssembly::warmUp).run(args);
    }

    private static boolean namesTool(String... args) {
        return args.length > 0 && Tools.has(args[0]);
    }

    private static void setPropertyIfAbsent(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    /**
     * Runs until the peer has stopped.
     *
     * @return the exit code
     */
    int run(String... args) {
        try {
            Arrays.stream(args).forEach(argument -> SystemText.requireIntact(argument, "an argument"));
        } catch (IllegalArgumentException altered) {
            return printError(oneLine(altered), WRONG_CONFIGURATION);
        }
        if (namesTool(args)) {
            try {
                new Tools(out).run(args[0], Arrays.copyOfRange(args, 1, args.length));
                return OK;
            } catch (Tools.FailedException failed) {
                return printError(oneLine(failed), failed.code);
            }
        }
        return runPeer(args);
    }

    private int runPeer(String... args) {
        process.surviveReloadSignals();
        Flags flags = new Flags();
        TakeOverFlags takeOverFlags = new TakeOverFlags();
        CommandLine commandLine =
                new CommandLine(flags).addMixin("takeOver", takeOverFlags).setCaseInsensitiveEnumValuesAllowed(true);
        // Add --help here and not in Flags: the restore command also uses Flags, and already has a help option.
        commandLine
                .getCommandSpec()
                .addOption(OptionSpec.builder("--help")
                        .usageHelp(true)
                        .description("Print this help.")
                        .build());
        try {
            commandLine.parseArgs(args);
            if (commandLine.isUsageHelpRequested()) {
                commandLine.usage(out);
                return OK;
            }
            if (commandLine.isVersionHelpRequested()) {
                commandLine.printVersionHelp(out);
                return OK;
            }
            List<String> warnings = new ArrayList<>();
            ConfigText text = flags.toText(warnings::add);
            // Select the log format before parsing the configuration, which may log warnings.
            ProcessLogging.selectFormat(text);
            ServerConfig config = ServerConfig.of(text);
            ProcessLogging.reload(text.get(ConfigKey.AUDIT), config.data());
            warnings.forEach(warning -> LoggerFactory.getLogger(Main.class).warn("{}", warning));
            Path overridden = flags.overriddenData();
            if (overridden != null) {
                DataOverride.check(config, overridden);
            }
            if (takeOverFlags.isDryRun()) {
                PortSecurity.check(config);
                return takeOverFlags.dryRun(config, out) ? OK : CANNOT_START;
            }
            String offline = process.awaitNetwork(config);
            if (offline != null && SystemdNotifier.isExpected()) {
                return printError(offline, TRY_AGAIN);
            }
            PortSecurity.check(config); // before a take-over opens its ports, or fences ZooKeeper
            TakeOver takeOver = takeOverFlags.toTakeOver();
            return run(
                    takeOver.await(config, text, () -> warmUpForTakeOver(config)), takeOver, flags.configuresNothing());
        } catch (ParameterException invalid) {
            return printError(oneLine(invalid) + " (--help lists all flags)", WRONG_CONFIGURATION);
        } catch (ConfigException invalid) {
            return printError(oneLine(invalid), WRONG_CONFIGURATION);
        } catch (StartException startFailure) {
            return printError(oneLine(startFailure), CANNOT_START);
        }
    }

    /** Loads the code of a start and an election, so that ZooKeeper's clients need not wait for that. */
    private void warmUpForTakeOver(ServerConfig config) {
        if (Boolean.getBoolean("fluxkeeper.skipWarmup")) {
            return;
        }
        LoggerFactory.getLogger(Main.class).info("Warming up for the take-over with an empty, temporary peer");
        FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .flatMap(peer ->
                        peer.ready().timeout(WARM_UP_TIME_MAX).onErrorComplete().then(peer.stop()))
                .onErrorComplete() // a failed warm-up only lengthens the pause
                .block();
        warmup.accept(config);
    }

    private int run(ServerConfig config, TakeOver takeOver, boolean bare) {
        FluxkeeperServer server;
        try {
            server = FluxkeeperServer.builder()
                    .config(config)
                    .parts(() -> takeOver.components(parts))
                    .onHeapExhausted(process::onHeapExhausted)
                    .waitingForSpace()
                    .start()
                    .transform(takeOver::retryWhilePortsAreTaken)
                    .block();
        } catch (ConfigException invalid) {
            return printError(oneLine(invalid), WRONG_CONFIGURATION);
        } catch (StartException startFailure) {
            return printError(oneLine(startFailure), CANNOT_START);
        } catch (RuntimeException unexpected) {
            return printError("cannot start: " + oneLine(unexpected), CANNOT_START);
        }
        if (server == null) {
            throw new IllegalStateException("FluxkeeperServer.Builder.start() completed without returning a server");
        }
        CompletableFuture<Integer> code = new CompletableFuture<>();
        process.onStopRequest(server, config.shutdownTimeout().plus(CLOSING_TIME), code);
        ProcessLogging.flush(); // a script that has seen the next line may read the log of the start
        out.println(readyLine(server, bare));
        out.flush();
        SystemdNotifier.start(server::status);
        if (takeOver.isInProgress()) {
            server.ready()
                    .publishOn(Schedulers.boundedElastic())
                    .subscribe(null, reportedByAwaitEnd -> {}, takeOver::complete);
        } else {
            warmup.accept(config);
        }
        int exitCode = awaitEnd(server);
        code.complete(exitCode);
        return exitCode;
    }

    private int awaitEnd(FluxkeeperServer server) {
        try {
            server.terminated().block();
            return OK;
        } catch (StartException misplaced) {
            return printError(oneLine(misplaced), CANNOT_START);
        } catch (PeerFailedException failed) {
            return printError("peer " + server.id() + " has stopped: " + oneLine(failed), FAILED);
        }
    }

    private static String readyLine(FluxkeeperServer server, boolean bare) {
        StringBuilder line = new StringBuilder("fluxkeeper ")
                .append(Flags.version())
                .append(" peer ")
                .append(server.id())
                .append(": clients at ")
                .append(server.clientAddress());
        server.webSocketAddress()
                .ifPresent(address -> line.append(", by WebSocket at ").append(address));
        server.zooKeeperAddress()
                // Do not reword this text: scripts parse it to find the port.
                .ifPresent(address -> line.append(", those of ZooKeeper at ").append(address));
        server.zooKeeperSecureAddress()
                .ifPresent(address -> line.append(", with TLS at ").append(address));
        server.peerAddress().ifPresent(address -> line.append(", peers at ").append(address));
        server.adminAddress()
                .ifPresent(address -> line.append(", administration at ").append(address));
        line.append(", data in ").append(server.dataDirectory());
        if (bare) {
            line.append(" (a single peer for development; --help says how to start an ensemble)");
        }
        return line.toString();
    }

    private int printError(String line, int code) {
        new TerminalOutput(err).println("fluxkeeper: " + line);
        err.flush();
        return code;
    }

    private static String oneLine(Throwable throwable) {
        String message = throwable.getMessage();
        return (message == null ? throwable.toString() : message)
                .lines()
                .findFirst()
                .orElse("")
                .strip();
    }

    /** The process that hosts a peer and forwards stop requests to it. */
    interface HostProcess {
        /**
         * Arranges for the peer to stop when the process is asked to end.
         *
         * @param timeout how long the peer may take to stop before the process ends anyway
         * @param code completed with the exit code, once the peer has stopped and the reason has been printed
         */
        void onStopRequest(FluxkeeperServer server, Duration timeout, CompletableFuture<Integer> code);

        /**
         * Called when a component runs out of memory. The peer cannot stop gracefully then, because stopping needs
         * memory too.
         */
        default void onHeapExhausted() {}

        /** Keeps the process alive on the signals that make other servers reload their configuration or logs. */
        default void surviveReloadSignals() {}

        /** Waits for the peer's addresses. Returns null if they are usable, and otherwise the problem. */
        default @Nullable String awaitNetwork(ServerConfig config) {
            return null;
        }
    }

    /** Handles SIGTERM and SIGINT with a shutdown hook. */
    private static final class ThisProcess implements HostProcess {
        @Override
        public void onStopRequest(FluxkeeperServer server, Duration timeout, CompletableFuture<Integer> code) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server, timeout, code), "fluxkeeper-stop"));
        }

        @Override
        public void onHeapExhausted() {
            HeapExhausted.halt();
        }

        @Override
        public void surviveReloadSignals() {
            for (String signal : List.of("HUP", "USR1")) {
                Signals.handle(
                        signal,
                        () -> LoggerFactory.getLogger(Main.class)
                                .info(
                                        "Ignoring SIG{}: certificates are reloaded automatically, and other changes need a restart",
                                        signal));
            }
        }

        @Override
        public @Nullable String awaitNetwork(ServerConfig config) {
            try {
                return NetworkWait.await(config, NetworkWait.WAIT_MAX);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return "interrupted while waiting for the network";
            }
        }

        private static void stop(FluxkeeperServer server, Duration timeout, CompletableFuture<Integer> code) {
            if (code.isDone()) {
                ProcessLogging.flush();
                return; // the peer stopped first, and main() is exiting with its code
            }
            server.beginStop().take(FrontPort.DISPERSAL_MAX).block();
            int exitCode = code.completeOnTimeout(FAILED, timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
            ProcessLogging.flush();
            // After a signal, the JVM would exit with code 128 + the signal number, even after a graceful stop. Calling
            // halt() exits with the peer's exit code instead.
            Runtime.getRuntime().halt(exitCode);
        }
    }
}
