package io.fluxkeeper.client.cli;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** All commands, grouped by task as the help shows them. */
final class CommandList {
    private record Group(String task, List<Entry> entries) {}

    /** @param type null if another program runs the command, which then has {@code otherName} */
    private record Entry(
            @Nullable String otherName, @Nullable Class<?> type, String summary) {
        /** Reads the annotation late, because only the help needs those of all commands. */
        String name() {
            return type == null
                    ? Objects.requireNonNull(otherName)
                    : Objects.requireNonNull(type.getAnnotation(Command.class)).name();
        }
    }

    /** The launcher passes these commands to another program. */
    private static final List<String> OF_LAUNCHER = List.of("server", "backup");

    private static final List<Group> GROUPS = List.of(
            group(
                    "Read",
                    entry(GetCommand.class, "Print a znode's data."),
                    entry(LsCommand.class, "List a znode's children."),
                    entry(TreeCommand.class, "Print a subtree."),
                    entry(FindCommand.class, "Search a subtree by name, content and age."),
                    entry(StatCommand.class, "Print a znode's versions, times and sizes."),
                    entry(CountCommand.class, "Count the znodes and bytes of a subtree."),
                    entry(BiggestCommand.class, "Find the largest znodes.")),
            group(
                    "Write",
                    entry(PutCommand.class, "Store data, and create the znode if it is missing."),
                    entry(CreateCommand.class, "Create a new znode, which may be ephemeral or sequential."),
                    entry(SetCommand.class, "Change an existing znode."),
                    entry(EditCommand.class, "Change a znode in your editor."),
                    entry(MoveCommand.class, "Move or rename a subtree."),
                    entry(DeleteCommand.class, "Delete a znode or a subtree."),
                    entry(MultiCommand.class, "Apply several operations atomically.")),
            group(
                    "Follow changes",
                    entry(WatchCommand.class, "Print each change, or run a program for it."),
                    entry(ObserveCommand.class, "Print the current state, and then each change."),
                    entry(MirrorCommand.class, "Keep a file equal to a znode.")),
            group(
                    "Coordinate programs",
                    entry(LockCommand.class, "Run a program under a lock."),
                    entry(LeadCommand.class, "Run a program on the elected machine."),
                    entry(HoldersCommand.class, "Show who holds or waits for locks, elections and queues.")),
            group(
                    "Undo",
                    entry(HistoryCommand.class, "List a znode's changes."),
                    entry(DiffCommand.class, "Compare a subtree with its past."),
                    entry(RevertCommand.class, "Put a subtree back as it was."),
                    entry(PurgeCommand.class, "Erase the past of a subtree.")),
            group(
                    "Copy and back up",
                    entry(CopyCommand.class, "Copy znodes, also to another ensemble."),
                    entry(ExportCommand.class, "Print a subtree as JSON lines."),
                    entry(ImportCommand.class, "Create znodes from an export."),
                    new Entry("backup", null, "Save the whole state of an ensemble.")),
            group(
                    "Control access",
                    entry(GetAclCommand.class, "Print a znode's ACL."),
                    entry(SetAclCommand.class, "Replace a znode's ACL."),
                    entry(UsersCommand.class, "Manage users and their tokens."),
                    entry(CaCommand.class, "Print the ensemble's CA for other clients."),
                    entry(QuotaCommand.class, "Show or limit the size of a subtree."),
                    entry(WhoAmICommand.class, "Print your identities."),
                    entry(AddAuthCommand.class, "Add an identity to this shell.")),
            group(
                    "Monitor",
                    entry(StatusCommand.class, "Show each peer's role and health."),
                    entry(PeersCommand.class, "Find a slow peer."),
                    entry(ClientsCommand.class, "List the connected clients."),
                    entry(TopCommand.class, "Show which clients and paths cause the load.")),
            group(
                    "Run an ensemble",
                    new Entry("server", null, "Run a peer, check its configuration, or restore its data."),
                    entry(EnsembleCommand.class, "Show or change the members."),
                    entry(HandoverCommand.class, "Transfer leadership."),
                    entry(SettingsCommand.class, "Show or change the ensemble's settings.")),
            group(
                    "Set up the command line",
                    entry(ContextCommand.class, "Save connection options under a name."),
                    entry(ShellCommand.class, "Run several commands in one session."),
                    entry(CompletionCommand.class, "Print the completion script for Bash or Zsh.")));

    /**
     * The subcommands of the process and of the shell, of which {@link Subcommands} registers only the one that the user runs. The help omits the last two, which are other spellings of options.
     */
    static final List<Class<?>> TYPES = Stream.<Class<?>>concat(
                    GROUPS.stream()
                            .flatMap(group -> group.entries.stream())
                            .flatMap(entry -> Stream.<Class<?>>ofNullable(entry.type)),
                    Stream.of(HelpCommand.class, VersionCommand.class))
            .toList();

    private CommandList() {}

    private static Group group(String task, Entry... entries) {
        return new Group(task, List.of(entries));
    }

    private static Entry entry(Class<?> type, String summary) {
        return new Entry(null, type, summary);
    }

    /** Lists the commands that are available in the process or the shell. */
    static String render(CommandLine.Help help) {
        boolean launched = help.commandSpec().userObject() instanceof RootCommand;
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            String rows = group.entries.stream()
                    .filter(entry -> help.subcommands().containsKey(entry.name())
                            || launched && OF_LAUNCHER.contains(entry.name()))
                    .map(entry -> "  %-10s  %s%n".formatted(entry.name(), entry.summary))
                    .collect(Collectors.joining());
            if (!rows.isEmpty()) {
                text.append("%n%s:%n%s".formatted(group.task, rows));
            }
        }
        return text.toString();
    }
}
