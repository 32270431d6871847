package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.options.Context;
import io.fluxkeeper.client.options.ContextException;
import io.fluxkeeper.client.options.ContextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

@Command(
        name = "context",
        sortOptions = false,
        description = {"Manages connection profiles (peers, certificates, user) for --context NAME.", ""},
        footer = {
            "",
            "context              list all contexts",
            "context show [NAME]  show a context; without NAME, the default context",
            "context set NAME     create or update a context from -c, --tls, --ca, --cert,",
            "                     --key, --server-name, --token-file, --secret,",
            "                     --auth user:NAME; an empty value removes that option",
            "context use [NAME]   set the default context; without NAME, unset it",
            "context delete NAME  delete a context"
        })
final class ContextCommand implements Callable<Integer> {
    private static final List<String> HEADER = List.of("USED", "NAME", "CONNECT", "AUTH");

    @Option(
            names = "--" + Context.PASSWORD_FILE,
            order = 1,
            paramLabel = "FILE",
            description = "Make the context read the password or token for --auth from the first line of this"
                    + " file. Only for 'context set'.")
    @SuppressWarnings("UnusedVariable") // the value is read through picocli's ParseResult
    private @Nullable Path passwordFile;

    @Option(
            names = "--" + Context.PASSWORD_VARIABLE,
            order = 2,
            paramLabel = "NAME",
            description = "Make the context read the password or token for --auth from this environment"
                    + " variable. Only for 'context set'.")
    @SuppressWarnings("UnusedVariable") // the value is read through picocli's ParseResult
    private @Nullable String passwordVariable;

    @Parameters(
            arity = "0..2",
            paramLabel = "show|set|use|delete NAME",
            hideParamSyntax = true,
            description = "The action and the context name. Default: list all contexts.")
    private List<String> words = new ArrayList<>();

    @ParentCommand
    private @Nullable RootCommand root;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() {
        String action = words.isEmpty() ? "list" : words.get(0);
        String name = words.size() > 1 ? words.get(1) : null;
        Map<String, String> given = root().contextChoice().given();
        try {
            if (!given.isEmpty() && !action.equals("set")) {
                throw new ContextException("connection options such as --connect are allowed only with 'context set'");
            }
            ContextFile file = ContextFile.read(ContextFile.location(System.getenv()));
            switch (action) {
                case "list" -> list(file);
                case "show" -> show(file, name == null ? file.current() : name);
                case "set" -> set(file, requireName(name, action), given);
                case "use" -> file.use(name);
                case "delete" -> file.delete(requireName(name, action));
                default ->
                    throw new ContextException(
                            "the context action must be show, set, use or delete, not '" + action + "'");
            }
            if (!List.of("list", "show").contains(action)) {
                file.save();
            }
        } catch (ContextException wrong) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), String.valueOf(wrong.getMessage()), wrong);
        }
        return Cli.OK;
    }

    private static String requireName(@Nullable String name, String action) {
        if (name == null) {
            throw new ContextException("missing context name; usage: context " + action + " NAME");
        }
        return name;
    }

    private void list(ContextFile file) {
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        for (String name : file.names()) {
            Context context = file.get(name);
            boolean used = name.equals(file.current());
            if (root().json()) {
                root().console()
                        .out()
                        .printlnVerbatim(json(context).put("used", used).toString());
            }
            rows.add(List.of(
                    used ? "*" : "", name, orNone(context.get(Context.CONNECT)), orNone(context.get(Context.AUTH))));
        }
        if (!root().json()) {
            OutputFormat.table(rows).forEach(this::print);
        }
    }

    private static String orNone(@Nullable String value) {
        return value == null ? "-" : value;
    }

    private void show(ContextFile file, @Nullable String name) {
        if (name == null) {
            throw new ContextException("no default context is set; run 'context show NAME' or 'context use NAME'");
        }
        Context context = file.get(name);
        if (root().json()) {
            root().console()
                    .out()
                    .printlnVerbatim(json(context)
                            .put("used", name.equals(file.current()))
                            .toString());
            return;
        }
        print("[" + name + "]");
        Context.KEYS.stream()
                .filter(key -> context.get(key) != null)
                .forEach(key -> print(key + " = " + context.get(key)));
    }

    private static JsonLine json(Context context) {
        JsonLine line = new JsonLine().put("name", context.name());
        Context.KEYS.forEach(key -> line.put(key, context.get(key)));
        return line;
    }

    /**
     * Creates or updates a context from the given options. File names are stored as absolute paths, so that the context
     * works from any directory.
     */
    private static void set(ContextFile file, String name, Map<String, String> given) {
        if (given.isEmpty()) {
            throw new ContextException("no connection options to save; example: context set " + name + " -c HOST:PORT");
        }
        given.replaceAll((key, value) -> {
            String wrong = value.isEmpty() ? null : Context.validate(key, value);
            if (wrong != null) {
                throw new ContextException(wrong);
            }
            boolean relative = Context.FILES.contains(key) && !value.isEmpty() && !value.startsWith("~/");
            return relative ? Path.of(value).toAbsolutePath().normalize().toString() : value;
        });
        file.set(name, given);
    }

    private void print(String line) {
        root().console().out().println(line);
    }

    private RootCommand root() {
        return Objects.requireNonNull(root);
    }
}
