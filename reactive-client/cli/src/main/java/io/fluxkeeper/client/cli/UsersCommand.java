package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.UserAccounts;
import io.fluxkeeper.core.znode.Users;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "users",
        sortOptions = false,
        description = {
            "Lists, adds, changes or removes the ensemble's users. Requires operator access (--secret or --token-file).",
            ""
        },
        footer = {
            "",
            "users                     list all users and the names of their tokens",
            "users add NAME            add a user",
            "users passwd NAME         change a user's password",
            "users token NAME PROGRAM  print a new token for a program",
            "users remove NAME         remove a user and close the user's connections",
            "",
            "Passwords are read from the terminal, or from standard input.",
            "Users authenticate with --auth user:NAME:PASSWORD or --auth user:NAME:TOKEN.",
            "If the peers have a secret, a token needs only --token-file or FLUXKEEPER_TOKEN."
        })
final class UsersCommand extends ServiceCommand {
    private static final List<String> HEADER = List.of("NAME", "PASSWORD", "TOKENS");

    @Option(
            names = "--no-password",
            order = 1,
            description = "Create the user without a password. The user can then"
                    + " authenticate only with a token. Only for 'users add'.")
    private boolean noPassword;

    @Option(
            names = "--with-token",
            order = 4,
            paramLabel = "PROGRAM",
            description =
                    "Create the user without a password, and print a token for this program. Only for 'users add'.")
    private @Nullable String firstToken;

    @Option(
            names = "--remove",
            order = 2,
            description = "Revoke the token instead of creating it. Only for 'users token'.")
    private boolean remove;

    @Option(
            names = "--replace",
            order = 3,
            description = "If the program already has a token, revoke that one. Only for 'users token'.")
    private boolean replace;

    @Option(
            names = "--no-replace",
            order = 3,
            description = "Fail if the program already has a token. This is the default.")
    private boolean noReplace;

    @Parameters(
            arity = "0..3",
            paramLabel = "add|passwd|token|remove NAME",
            hideParamSyntax = true,
            description = "The action and the user name. Default: list all users.")
    private List<String> words = new ArrayList<>();

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        String action = words.isEmpty() ? "" : words.get(0);
        int wordsNeeded = switch (action) {
            case "" -> 0;
            case "add", "passwd", "remove" -> 2;
            case "token" -> 3;
            default -> throw usageError("the users action must be add, passwd, token or remove, not '" + action + "'");
        };
        if (words.size() != wordsNeeded) {
            throw usageError("usage: users " + action + (action.equals("token") ? " NAME PROGRAM" : " NAME"));
        }
        if (noPassword && !action.equals("add") || remove && !action.equals("token")) {
            throw usageError(
                    noPassword
                            ? "--no-password is allowed only with 'users add'"
                            : "--remove is allowed only with 'users token'");
        }
        if ((replace || noReplace) && (remove || !action.equals("token"))) {
            throw usageError("--replace and --no-replace are allowed only when 'users token' creates a token");
        }
        if (firstToken != null && (!action.equals("add") || Users.validateName(firstToken) != null)) {
            throw usageError("--with-token is allowed only with 'users add', and takes the name of a program");
        }
        if (action.isEmpty()) {
            list(service);
        } else if (firstToken != null) {
            service.awaitDone(service.forWrites().admin().users().add(words.get(1), null));
            issueToken(words.get(1), firstToken, service);
        } else if (remove) {
            return revokeToken(words.get(1), words.get(2), service);
        } else if (action.equals("token")) {
            issueToken(words.get(1), words.get(2), service);
        } else {
            change(action, words.get(1), service);
        }
        return Cli.OK;
    }

    private void list(BlockingClient service) throws InterruptedException {
        List<UserAccounts.User> users =
                service.await(service.forReads().admin().users().list().collectList());
        if (environment().json()) {
            users.forEach(user -> print(
                    () -> "",
                    () -> new JsonLine()
                            .put("name", user.name())
                            .put("password", user.hasPassword())
                            .put("tokens", user.tokens())));
            return;
        }
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        users.forEach(user ->
                rows.add(List.of(user.name(), user.hasPassword() ? "yes" : "no", String.join(", ", user.tokens()))));
        OutputFormat.table(rows).forEach(environment().console().out()::println);
    }

    private void change(String action, String name, BlockingClient service) throws InterruptedException {
        String password = action.equals("passwd") || action.equals("add") && !noPassword ? password(name) : null;
        service.begin(); // restart the timeout: typing the password must not count against it
        UserAccounts users = service.forWrites().admin().users();
        if (action.equals("add")) {
            service.awaitDone(users.add(name, password));
        } else if (password != null) {
            service.awaitDone(users.setPassword(name, password));
        } else {
            service.awaitDone(users.remove(name));
        }
        print(() -> name, () -> new JsonLine().put("name", name));
    }

    private void issueToken(String name, String program, BlockingClient service) throws InterruptedException {
        UserAccounts.IssuedToken issued;
        try {
            issued = service.awaitWrite(
                    service.forWrites().admin().users().issueToken(name, program, replace && !noReplace));
        } catch (NodeExistsException inUse) {
            environment().console().printError("to revoke the existing token and print a new one, pass --replace");
            throw inUse;
        }
        print(
                issued::token,
                () -> new JsonLine()
                        .put("name", name)
                        .put("token", issued.token())
                        .put("replaced", issued.replaced()));
        if (issued.replaced()) {
            environment()
                    .console()
                    .printError("the earlier token " + program + " of " + name
                            + " is now revoked, and its programs are disconnected until they get the new one");
        }
    }

    private int revokeToken(String name, String program, BlockingClient service) throws InterruptedException {
        boolean revoked = service.awaitWrite(service.forWrites().admin().users().revokeToken(name, program));
        if (!revoked) {
            environment()
                    .console()
                    .printError("NO_NODE: nothing was revoked, because " + name + " has no token named " + program
                            + "; 'fluxkeeper users' lists the tokens");
            return Cli.REFUSED;
        }
        print(() -> name, () -> new JsonLine().put("name", name).put("revoked", true));
        return Cli.OK;
    }

    private String password(String name) throws InterruptedException {
        try {
            return PasswordPrompt.read(name, environment());
        } catch (IllegalArgumentException wrong) {
            throw usageError(String.valueOf(wrong.getMessage()));
        }
    }

    private ParameterException usageError(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
