package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.options.Context;
import io.fluxkeeper.client.options.TokenChoice;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.link.process.SystemText;
import io.fluxkeeper.link.tls.PinnedLogin;
import io.fluxkeeper.link.tls.TlsFileException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The top-level command: global options and the list of subcommands. */
@Command(
        name = "fluxkeeper",
        sortOptions = false,
        mixinStandardHelpOptions = false,
        versionProvider = RootCommand.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        description = {"Reads, writes and watches the znodes of a Fluxkeeper ensemble.", ""},
        commandListHeading = "",
        footer = {
            "",
            "Run 'fluxkeeper COMMAND --help' for the details of a command.",
            "Exit codes: 0 success, 1 rejected by the service, 2 usage error,",
            "3 no peer reachable within --timeout."
        })
final class RootCommand extends CommandEnvironment implements AutoCloseable {

    /** The address of a peer started without options. */
    static final String ADDRESS_DEFAULT = "127.0.0.1:7400";

    /** An {@code --auth} value that names its scheme. */
    private static final Pattern SCHEME = Pattern.compile("(user|digest):(?=[^:]*:)");

    /** The default of {@code --timeout}. It is long enough for a command to wait out a leader election. */
    static final String TIMEOUT_DEFAULT = "10s";

    @Option(
            names = {"-c", "--connect"},
            split = ",",
            scope = ScopeType.INHERIT,
            order = 10,
            paramLabel = "HOST:PORT[,...]",
            hideParamSyntax = true,
            defaultValue = "${env:FLUXKEEPER_CONNECT:-" + ADDRESS_DEFAULT + "}",
            description = "The addresses of one or more peers. A trailing /PATH sets a chroot for all paths."
                    + " Default: the environment variable FLUXKEEPER_CONNECT, or " + ADDRESS_DEFAULT)
    private String[] addresses = {ADDRESS_DEFAULT};

    @Option(
            names = "--auth",
            scope = ScopeType.INHERIT,
            order = 12,
            paramLabel = "[user:]NAME:PASSWORD",
            defaultValue = "${env:FLUXKEEPER_AUTH}",
            description =
                    "Log in as the user of that name, with a password or token. If there is no such user, the name and"
                            + " password are a digest identity. The prefix user: or digest: allows only that one. Prefer the environment variable FLUXKEEPER_AUTH,"
                            + " because other local users can see command lines.")
    private @Nullable String auth;

    @Option(
            names = "--token-file",
            scope = ScopeType.INHERIT,
            order = 14,
            paramLabel = "FILE",
            description = "Authenticate with the token in this file, as printed by 'users token'. Without a secret, a"
                    + " peer's operator.token makes you an operator at that peer. Default: the environment variable"
                    + " FLUXKEEPER_TOKEN or FLUXKEEPER_TOKEN_FILE")
    private @Nullable Path tokenFile;

    @Option(
            names = "--secret",
            scope = ScopeType.INHERIT,
            order = 13,
            paramLabel = "FILE",
            description = "Authenticate with the ensemble's secret as an operator, who bypasses all ACLs."
                    + " Default: the environment variable FLUXKEEPER_SECRET_FILE")
    private @Nullable Path secret;

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private ContextOptions context = new ContextOptions();

    @Option(
            names = "--timeout",
            scope = ScopeType.INHERIT,
            order = 20,
            paramLabel = "TIME",
            converter = Arguments.TimeConverter.class,
            defaultValue = TIMEOUT_DEFAULT,
            description = "How long to wait for a response, such as 500ms, 10s or 2m. Default: ${DEFAULT-VALUE}")
    private Duration timeout = Duration.ofSeconds(10);

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            order = 40,
            description = "Print this help.")
    @SuppressWarnings("UnusedVariable") // picocli handles this option itself
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            order = 50,
            description = "Print the version.")
    @SuppressWarnings("UnusedVariable") // picocli handles this option itself
    private boolean version;

    @Spec
    private @Nullable CommandSpec spec;

    /** The context that {@link #auth} came from, if any. */
    private @Nullable Context authContext;

    private boolean tokenFromContext;

    /** The token or secret, which is loaded before the first client is created. */
    private TokenChoice token = new TokenChoice(null, null);

    private @Nullable BlockingClient service;

    private @Nullable Prompt shellPrompt;

    RootCommand(Console console) {
        super(console);
    }

    /** Returns the way to ask the user; null without a terminal. */
    @Nullable Prompt prompt() {
        return shellPrompt == null ? Prompt.of(console()) : shellPrompt;
    }

    /** Makes commands ask through the interactive shell, which owns the terminal. */
    void promptThrough(Prompt shell) {
        shellPrompt = shell;
    }

    @Override
    BlockingClient service() {
        BlockingClient known = service;
        if (known == null) {
            known = newService();
            service = known;
        }
        return known;
    }

    @Override
    boolean outlivesCommand() {
        return false;
    }

    @Override
    RootCommand root() {
        return this;
    }

    private BlockingClient newService() {
        try {
            context.apply(this);
            loadToken(System.getenv());
            return clientOf(addresses);
        } catch (IllegalArgumentException wrong) {
            if (spec == null) {
                throw wrong;
            }
            if (wrong instanceof TlsFileException file) {
                throw new ParameterException(spec.commandLine(), file.commandLineMessage(), wrong);
            }
            boolean isUrl = Stream.of(addresses).anyMatch(address -> address.contains("://"));
            String message = isUrl ? "an address must be HOST:PORT, without a protocol" : wrong.getMessage();
            throw new ParameterException(spec.commandLine(), "--connect: " + message, wrong);
        }
    }

    /**
     * Creates a client for another ensemble, with this command line's credentials and certificates.
     *
     * @param to the addresses of that ensemble's peers
     */
    BlockingClient serviceAt(String... to) {
        service(); // fills in unset options from the selected context (connection profile)
        return clientOf(to);
    }

    private BlockingClient clientOf(String... peers) {
        return new BlockingClient(
                peers,
                timeout,
                credentials(),
                builder -> tls.accept(builder.pinnedLogin(token.login(), logsInWithToken())),
                console(),
                System::nanoTime);
    }

    /** Beside a password, a token or secret is sent as a login only if it is typed, or if one context has both. Otherwise it only verifies the peer. */
    private boolean logsInWithToken() {
        return auth == null
                || auth.isEmpty()
                || (tokenFile != null || secret != null) && (!tokenFromContext || authContext != null);
    }

    private void loadToken(Map<String, String> environment) {
        try {
            token = TokenChoice.of(tokenFile, secret, environment);
        } catch (IllegalArgumentException wrong) {
            String option = tokenFile != null && wrong instanceof TlsFileException ? "--token-file: " : "";
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), option + wrong.getMessage(), wrong);
        }
    }

    /** Returns the application's token or the secret that the {@link #service} uses; null if it has neither. */
    @Nullable PinnedLogin pinnedLogin() {
        return token.login();
    }

    /**
     * Creates a client from another context (a saved connection profile). The client takes its addresses, credentials
     * and TLS settings from that context, and only its timeout from this command line.
     */
    BlockingClient serviceOf(Context other) {
        RootCommand options = new RootCommand(console());
        options.spec = spec;
        options.timeout = timeout;
        options.context.applyAll(other, options);
        options.loadToken(Map.of());
        return options.clientOf(options.addresses);
    }

    ContextOptions contextChoice() {
        return context;
    }

    /**
     * Sets the option named by {@code key} to its value in the context (a saved connection profile). Called only for
     * options that the user did not set.
     */
    void applyContextValue(String key, Context profile) {
        switch (key) {
            case Context.CONNECT ->
                addresses = Objects.requireNonNull(profile.get(key)).split("\\s*,\\s*", -1);
            case Context.AUTH -> {
                auth = profile.credential(System.getenv());
                authContext = profile;
            }
            case Context.TOKEN_FILE -> {
                tokenFile = profile.file(key);
                tokenFromContext = true;
            }
            case Context.SECRET -> {
                secret = profile.file(key);
                tokenFromContext = true;
            }
            default -> tls.applyContextValue(key, profile);
        }
    }

    private Map<String, Supplier<String>> credentials() {
        Map<String, Supplier<String>> credentials = new LinkedHashMap<>();
        if (auth != null && !auth.isEmpty()) { // an empty environment variable counts as unset
            if (auth.indexOf(':') < 1) {
                throw new ParameterException(
                        Objects.requireNonNull(spec).commandLine(),
                        "--auth (or FLUXKEEPER_AUTH) must be NAME:PASSWORD");
            }
            try {
                SystemText.requireIntact(auth, "the credential");
            } catch (IllegalArgumentException altered) {
                throw new ParameterException(Objects.requireNonNull(spec).commandLine(), altered.getMessage(), altered);
            }
            Matcher named = SCHEME.matcher(auth);
            int start = named.lookingAt() ? named.end() : 0;
            String first = auth.substring(start);
            Context profile = authContext;
            credentials.put(
                    start > 0 ? named.group(1) : Users.PASSWORD_SCHEME,
                    profile != null && canReread(profile.file(Context.PASSWORD_FILE))
                            ? () -> Objects.requireNonNull(profile.credential(System.getenv()))
                                    .substring(start)
                            : () -> first);
        }
        Supplier<String> unpinned = token.unpinned();
        if (unpinned != null && logsInWithToken()) {
            credentials.put(unpinned.get().contains(":") ? "user" : "super", unpinned);
        }
        return credentials;
    }

    /** A pipe, such as a shell's process substitution, can be read only once. */
    private static boolean canReread(@Nullable Path file) {
        return file != null && Files.isRegularFile(file);
    }

    /** Whether the user has given {@code --timeout}, before or after the command's name. */
    boolean hasTimeout() {
        return Objects.requireNonNull(spec).commandLine().getParseResult().asCommandLineList().stream()
                .anyMatch(command -> command.getParseResult().hasMatchedOption("--timeout"));
    }

    @Override
    public void close() {
        if (service != null) {
            service.close();
        }
    }

    /** Provides the version from the jar's manifest, or a placeholder when running from class files. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = RootCommand.class.getPackage().getImplementationVersion();
            return new String[] {"fluxkeeper " + (version == null ? "(built from source)" : version)};
        }
    }
}
