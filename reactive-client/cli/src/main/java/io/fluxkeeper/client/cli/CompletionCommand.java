package io.fluxkeeper.client.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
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
        name = "completion",
        sortOptions = false,
        description = {
            "Prints the script that completes commands, options and znode paths.",
            "To use it, add this line to ~/.bashrc: eval \"$(fluxkeeper completion bash)\"",
            "Or add this one to ~/.zshrc, after compinit: eval \"$(fluxkeeper completion zsh)\"",
            ""
        })
final class CompletionCommand implements Callable<Integer> {
    private static final int LINE_BYTES_MAX = 64 << 10;

    /** How long tab completion waits for a peer, unless the typed command line has its own {@code --timeout}. */
    private static final String TIMEOUT = "--timeout=3s";

    /**
     * The Bash completion script. It passes the typed command line through standard input, because the line may contain
     * a password. It shell-quotes the suggestions, because znode names are untrusted.
     */
    private static final String BASH = """
            _fluxkeeper() {
              local program=${1/#\\~/$HOME} rest
              COMPREPLY=()
              if [[ $2 == -* && ${COMP_WORDS[1]} =~ ^(server|backup|secret)$ ]]; then
                [[ ${COMP_WORDS[2]} =~ ^(check|restore|extract|inspect|verify|import-zookeeper|export-zookeeper)$ ]] && rest=${COMP_WORDS[2]}
                COMPREPLY=($(compgen -W "$("$program" "${COMP_WORDS[1]}" $rest --help | grep -o -- '--[a-z-]*')" -- "$2"))
                return
              fi
              case ${COMP_WORDS[1]}:$COMP_CWORD in
                server:2) COMPREPLY=($(compgen -W 'check restore extract inspect verify import-zookeeper export-zookeeper' -- "$2")); return ;;
                server:* | backup:* | secret:*) return ;;
              esac
              while IFS= read -r rest; do
                [[ -z $rest ]] || printf -v rest %q "$rest"
                COMPREPLY+=("$2$rest")
              done < <(printf %s "${COMP_LINE:0:COMP_POINT}" | "$program" completion --suggest 2> /dev/null)
              [[ ${COMPREPLY[0]-} != /* ]] || compopt -o nospace 2> /dev/null
            }
            complete -o default -F _fluxkeeper fluxkeeper""";

    /** Zsh quotes the suggestions itself. {@code $PREFIX} is the typed part of the last word. */
    private static final String ZSH = """
            _fluxkeeper() {
              local program=${(Q)${words[1]/#\\~/$HOME}} typed=${(Q)PREFIX} tool
              local -a tools=(check restore extract inspect verify import-zookeeper export-zookeeper) found
              if (( CURRENT > 2 )) && [[ $words[2] == (server|backup|secret) ]]; then
                if [[ $typed == -* ]]; then
                  tool=${tools[(re)$words[3]]}
                  compadd -- ${(f)"$($program $words[2] $tool --help | grep -o -- '--[a-z-]*')"}
                elif [[ $words[2]:$CURRENT == server:3 ]]; then
                  compadd -- $tools
                else
                  _files
                fi
                return
              fi
              while IFS= read -r tool; do
                found+=("$typed$tool")
              done < <(print -rn -- "${words[1,CURRENT-1]} ${(q)typed}" | $program completion --suggest 2> /dev/null)
              if [[ $found[1] == /* ]]; then
                compadd -S '' -- $found
              else
                compadd -- $found || _files
              fi
            }
            compdef _fluxkeeper fluxkeeper""";

    /**
     * An internal option that the completion script uses. The command then reads a partial command line from standard
     * input, and prints the suffixes that can complete its last word.
     */
    @Option(names = "--suggest", hidden = true)
    private boolean suggest;

    @Parameters(arity = "0..1", paramLabel = "SHELL", description = "Either bash or zsh. Default: bash")
    private String shell = "bash";

    @ParentCommand
    private @Nullable RootCommand root;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (!shell.equals("bash") && !shell.equals("zsh")) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "the shell must be bash or zsh, not '" + shell + "'");
        }
        Console console = Objects.requireNonNull(root).console();
        if (suggest) {
            printCompletionSuffixes(
                    new String(console.in().readNBytes(LINE_BYTES_MAX), StandardCharsets.UTF_8), console);
        } else {
            console.out().printlnVerbatim(shell.equals("zsh") ? ZSH : BASH);
        }
        return Cli.OK;
    }

    private static void printCompletionSuffixes(String line, Console console) {
        List<String> words;
        try {
            words = ShellWords.of(line + "|"); // the added character keeps an empty last word from being dropped
        } catch (IllegalArgumentException openQuote) {
            return;
        }
        if (words.size() < 2) {
            return;
        }
        String last = words.get(words.size() - 1);
        String typedPrefix = last.substring(0, last.length() - 1);
        List<String> before = new ArrayList<>(words.subList(1, words.size() - 1));
        if (before.stream().noneMatch(word -> word.startsWith("--timeout"))) {
            before.add(0, TIMEOUT);
        }
        try (RootCommand typed = new RootCommand(console)) {
            new ShellCompleter(typed)
                    .suggest(typed, before, typedPrefix)
                    .forEach(word -> console.out().println(word.substring(typedPrefix.length())));
        }
    }
}
