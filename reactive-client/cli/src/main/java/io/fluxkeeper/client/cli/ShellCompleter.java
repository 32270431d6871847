package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.core.TerminalOutput;
import java.util.ArrayList;
import java.util.List;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/** Completes the first word as a command, and words that start with a slash as paths. */
final class ShellCompleter implements Completer {
    static final List<String> COMMANDS = List.of(
            "addauth",
            "biggest",
            "count",
            "create",
            "delete",
            "exit",
            "get",
            "getacl",
            "help",
            "ls",
            "multi",
            "observe",
            "quota",
            "set",
            "setacl",
            "settings",
            "stat",
            "status",
            "users",
            "version",
            "watch",
            "whoami");

    /** The maximum number of completions. */
    private static final int NAMES_MAX = 200;

    private final BlockingClient service;

    ShellCompleter(BlockingClient service) {
        this.service = service;
    }

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
        if (line.wordIndex() == 0) {
            COMMANDS.forEach(command -> candidates.add(new Candidate(command)));
        } else if (line.word().startsWith("/")) {
            paths(line.word())
                    .forEach(path -> candidates.add(
                            new Candidate(path, TerminalOutput.escape(path), null, null, null, null, false)));
        }
    }

    /** Returns the existing paths that start with the typed text; empty if the service does not respond. */
    List<String> paths(String word) {
        int slash = word.lastIndexOf('/');
        String parent = slash == 0 ? "/" : word.substring(0, slash);
        String prefix = word.substring(0, slash + 1);
        String begun = word.substring(slash + 1);
        try {
            FluxkeeperClient client = service.forWrites();
            List<String> names = new ArrayList<>();
            if (!begun.isEmpty() && service.awaitNullable(client.raw().exists(word)) != null) {
                names.add(begun);
            }
            // Names are sorted, so listing from the typed prefix onwards returns the matches first.
            String after = begun.isEmpty() ? null : begun;
            names.addAll(service.await(client.raw().children(parent, after, NAMES_MAX))
                    .names());
            return names.stream()
                    .filter(name -> name.startsWith(begun))
                    .map(name -> prefix + name)
                    .toList();
        } catch (FluxkeeperException noAnswer) {
            return List.of();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }
}
