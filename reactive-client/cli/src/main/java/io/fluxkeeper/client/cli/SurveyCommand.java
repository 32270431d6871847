package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** A command that looks at everything below a znode, and shows the biggest. */
abstract class SurveyCommand extends ServiceCommand implements SubtreeSurvey.Visitor {
    @Option(
            names = {"-n", "--top"},
            order = 1,
            paramLabel = "N",
            defaultValue = "20",
            converter = TopConverter.class,
            description = "How many to show. Default: ${DEFAULT-VALUE}")
    int top = 20;

    @Parameters(paramLabel = "PATH", converter = Arguments.PathConverter.class, description = "The znode.")
    ZnodePath path = ZnodePath.ROOT;

    private long hidden;

    /** Visits all below the path, however long that takes. @return the stat of the znode itself */
    final Stat survey(Service service) throws InterruptedException {
        return new SubtreeSurvey(service.forReads(), this).run(path);
    }

    @Override
    public void onZnode(SubtreeSurvey.Branch branch, ZnodePath znode, @Nullable Stat stat) {
        if (stat == null) {
            hidden++;
        }
    }

    @Override
    public void onBranchEnd(SubtreeSurvey.Branch branch) {}

    /** Says what could not be looked at. @return the exit code */
    final int verdict() {
        if (hidden > 0) {
            surroundings()
                    .console()
                    .complain("NO_AUTH: " + (hidden == 1 ? "1 znode" : hidden + " znodes")
                            + " may not be read; what is in and below them is missing here");
        }
        return hidden > 0 ? Cli.REFUSED : Cli.OK;
    }

    /** How many to show: they are kept until the end. */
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
                // reported below
            }
            throw new TypeConversionException("it is 1 to " + MAX + ", not '" + text + "'");
        }
    }
}
