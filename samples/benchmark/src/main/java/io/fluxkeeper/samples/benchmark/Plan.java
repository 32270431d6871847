package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.ParameterException;

/**
 * Reads the {@code --plan} file, which lists the workloads of a comparison. They run in sequence on the same servers,
 * so that they share the JIT warm-up.
 */
final class Plan {
    private static final Set<String> WORKLOAD_OPTIONS = Set.of(
            "--workload", "--connections", "--in-flight", "--value-bytes", "--keys", "--seconds", "--warmup-seconds");

    private Plan() {}

    /**
     * Returns one workload for each line of the {@code --plan} file. Without a plan, returns the workload given on the
     * command line.
     *
     * @throws ParameterException if the plan is unreadable or invalid
     */
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<Options> stages(Options options) {
        Path file = options.plan;
        if (file == null) {
            return List.of(options);
        }
        for (String name : options.given()) {
            options.require(!WORKLOAD_OPTIONS.contains(name), "with --plan, %s must be set in the plan file", name);
        }
        List<Options> stages = new ArrayList<>();
        try {
            for (String line : Files.readAllLines(file)) {
                String words = line.replaceFirst("#.*", "").strip();
                if (!words.isEmpty()) {
                    stages.add(stage(words));
                }
            }
        } catch (IOException unreadable) {
            throw new ParameterException(options.spec.commandLine(), "--plan: cannot read " + file, unreadable);
        }
        return stages;
    }

    private static Options stage(String line) {
        try {
            Options stage = Options.parse(line.split("\\s+"));
            for (String name : stage.given()) {
                stage.require(WORKLOAD_OPTIONS.contains(name), "%s must be on the command line", name);
            }
            stage.require(stage.workload != Workload.ECHO, "the echo workload cannot be used in a plan");
            stage.check();
            return stage;
        } catch (ParameterException invalid) {
            throw new ParameterException(
                    invalid.getCommandLine(), "--plan: in '" + line + "': " + invalid.getMessage(), invalid);
        }
    }
}
