package io.fluxkeeper.client.cli;

import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Lets {@code diff --at} and {@code revert --to} accept each other's option, while their help shows only one. */
final class PointOptionAlias implements CommandLine.IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface has a Stack
    public boolean preprocess(
            Stack<String> args, CommandSpec command, @Nullable ArgSpec none, Map<String, Object> info) {
        String own = command.findOption("--at") == null ? "--to" : "--at";
        for (int i = args.size() - 1; i >= 0 && !args.get(i).equals("--"); i--) {
            args.set(i, args.get(i).replaceFirst("^--(at|to)(?==|$)", own));
        }
        return false;
    }
}
