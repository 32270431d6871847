package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** Base class of the commands that walk a subtree and show the largest entries. */
abstract class SurveyCommand extends ServiceCommand implements SubtreeWalker.Visitor {
    @Option(
            names = {"-n", "--top"},
            order = 1,
            paramLabel = "N",
            defaultValue = "20",
            converter = TopConverter.class,
            description = "The maximum number of entries to show. Default: ${DEFAULT-VALUE}")
    int top = 20;

    @Parameters(
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree.")
    ZnodePath path = ZnodePath.ROOT;

    private long hidden;

    /**
     * Walks the subtree, without an overall timeout.
     *
     * @return the stat of the subtree's root
     */
    final Stat survey(BlockingClient service) throws InterruptedException {
        return new SubtreeWalker(service.forReads(), false, this).run(path);
    }

    @Override
    public void onZnode(SubtreeWalker.Branch branch, ZnodePath znode, @Nullable Stat stat, byte @Nullable [] data) {
        if (stat == null) {
            hidden++;
        }
    }

    /**
     * Reports how many znodes were unreadable.
     *
     * @return the exit code
     */
    final int reportUnreadable() {
        if (hidden > 0) {
            environment()
                    .console()
                    .printError("NO_AUTH: " + (hidden == 1 ? "1 znode" : hidden + " znodes")
                            + " could not be read; the result omits their data and descendants");
        }
        return hidden > 0 ? Cli.REFUSED : Cli.OK;
    }

    /** Parses {@code --top}. The value has an upper limit, because the command keeps that many entries in memory. */
    static final class TopConverter implements ITypeConverter<Integer> {
        static final int MAX = 10_000;

        @Override
        public Integer convert(String text) {
            try {
                int top = Integer.parseInt(text);
                if (top >= 1 && top <= MAX) {
                    return top;
                }
            } catch (NumberFormatException notANumber) {
                // The exception below reports the invalid number.
            }
            throw new TypeConversionException("the number of entries must be 1 to " + MAX + ", not '" + text + "'");
        }
    }
}
