package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.options.Context;
import io.fluxkeeper.client.options.ContextException;
import io.fluxkeeper.client.options.ContextFile;
import io.fluxkeeper.link.tls.PinnedLogin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/**
 * Selects a context (a saved connection profile) and applies its settings. Precedence, highest first: command-line
 * options, the context named by {@code --context}, environment variables, the default context.
 */
final class ContextOptions {
    /** A command uses one token or secret, so these keys count as one setting. */
    private static final List<String> LOGIN_KEYS = List.of(Context.TOKEN_FILE, Context.SECRET);

    @Option(
            names = "--context",
            scope = ScopeType.INHERIT,
            order = 11,
            paramLabel = "NAME",
            description = "Use a saved connection profile; see the context command.")
    private @Nullable String name;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    /**
     * Fills in unset options from the selected context.
     *
     * @throws CommandLine.ParameterException if the context is missing or invalid
     */
    void apply(RootCommand options) {
        Map<String, String> environment = System.getenv();
        Map<String, String> given = given();
        try {
            ContextFile file = ContextFile.read(ContextFile.location(environment));
            String used = name == null ? file.current() : name;
            // If --connect or FLUXKEEPER_CONNECT names the peers and --context is absent, ignore the default context.
            // That context's credentials must not be sent to a different ensemble.
            boolean elsewhere =
                    name == null && (given.containsKey(Context.CONNECT) || isSet(environment, Context.CONNECT));
            if (used == null || elsewhere) {
                return;
            }
            applyMatching(
                    file.get(used),
                    options,
                    key -> rivalsOf(key).stream().noneMatch(given::containsKey)
                            && (name != null || !isSet(environment, key)));
        } catch (ContextException wrong) {
            throw new CommandLine.ParameterException(
                    Objects.requireNonNull(command).commandLine(), String.valueOf(wrong.getMessage()), wrong);
        }
    }

    /** Applies every setting of the context, regardless of options and environment variables. */
    void applyAll(Context context, RootCommand options) {
        applyMatching(context, options, key -> true);
    }

    private static void applyMatching(Context context, RootCommand options, Predicate<String> undecided) {
        for (String key : context.values().keySet()) {
            boolean isOption = !key.equals(Context.PASSWORD_FILE) && !key.equals(Context.PASSWORD_VARIABLE);
            if (isOption && undecided.test(key)) {
                options.applyContextValue(key, context);
            }
        }
    }

    private static boolean isSet(Map<String, String> environment, String key) {
        Stream<String> variables = LOGIN_KEYS.contains(key)
                ? Stream.of(PinnedLogin.TOKEN_VARIABLE, PinnedLogin.TOKEN_FILE_VARIABLE, Context.SECRET_VARIABLE)
                : Stream.ofNullable(Context.VARIABLES.get(key));
        return variables.anyMatch(
                variable -> !environment.getOrDefault(variable, "").isEmpty());
    }

    /** Returns the options that override this key of a context. */
    private static List<String> rivalsOf(String key) {
        return LOGIN_KEYS.contains(key) ? LOGIN_KEYS : List.of(key);
    }

    /** Returns the arguments that make another command reach the same ensemble and chroot. The password is left out. */
    List<String> wordsWithoutPassword() {
        List<String> words = new ArrayList<>(name == null ? List.of() : List.of("--context", name));
        given().forEach((key, value) -> {
            if (key.equals("tls")) {
                words.add("--tls");
            } else if (!key.equals(Context.AUTH)) {
                words.addAll(List.of(key.equals(Context.CONNECT) ? "-c" : "--" + key, value));
            }
        });
        return words;
    }

    /**
     * Returns the connection options as typed on the command line. The map's keys are the names that these options have
     * in a saved connection profile.
     */
    Map<String, String> given() {
        Map<String, String> given = new TreeMap<>();
        ParseResult parsed =
                Objects.requireNonNull(command).root().commandLine().getParseResult();
        while (parsed != null) {
            for (String key : Context.KEYS) {
                OptionSpec option = parsed.matchedOption("--" + key);
                if (option != null) {
                    List<String> typed = option.originalStringValues();
                    given.put(key, option.arity().max() == 0 ? "true" : String.join(",", typed));
                }
            }
            parsed = parsed.subcommand();
        }
        return given;
    }
}
