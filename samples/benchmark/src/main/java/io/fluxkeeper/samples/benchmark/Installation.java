package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.processes.JavaProgram;
import io.fluxkeeper.samples.processes.ProcessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An unpacked release archive. Programs start through its launcher, so they get the JVM options that users get.
 *
 * @param launcher {@code bin/fluxkeeper}; null for a build without an archive, whose jars are run directly
 */
record Installation(Build build, @Nullable Path launcher, ServerJvm jvm) {
    private static final String SERVER_OPTIONS = "FLUXKEEPER_SERVER_OPTS";
    private static final Duration INSTALL_TIME = Duration.ofMinutes(3);

    /**
     * Unpacks the build into the group's directory. Also creates the class data sharing (CDS) archives, so that this
     * work is not measured later.
     */
    static Installation of(Build build, ProcessGroup group) throws IOException, InterruptedException {
        return of(build, group, ServerJvm.OWN);
    }

    static Installation of(Build build, ProcessGroup group, ServerJvm jvm) throws IOException, InterruptedException {
        Optional<Path> archive = build.archive();
        if (archive.isEmpty()) {
            if (!jvm.equals(ServerJvm.OWN)) {
                throw new IOException("--against jvm: needs a release archive; package " + build.directory());
            }
            return new Installation(build, null, jvm);
        }
        Path home = Files.createTempDirectory(group.directory(), "installation");
        group.run(
                "tar",
                new ProcessBuilder(
                        "tar", "-xzf", archive.get().toString(), "--strip-components=1", "-C", home.toString()),
                INSTALL_TIME);
        Path archiver = home.resolve("bin/archive-classes");
        if (Files.exists(archiver)) {
            group.run("archive-classes", script(jvm, archiver, List.of()), INSTALL_TIME);
        }
        return new Installation(build, home.resolve("bin/fluxkeeper"), jvm);
    }

    /**
     * Returns the command that starts a peer. Options in the environment variable {@value #SERVER_OPTIONS} override
     * {@code jvmOptions}, and those of {@link #jvm} override both.
     */
    ProcessBuilder server(List<String> jvmOptions, List<String> args) {
        if (launcher == null) {
            return new JavaProgram(build.server().toString(), jvmOptions, "io.fluxkeeper.server.Main", args).builder();
        }
        ProcessBuilder server = script(jvm, launcher, args);
        server.command().add(1, "server");
        server.environment()
                .merge(SERVER_OPTIONS, String.join(" ", jvmOptions), (inherited, own) -> own + " " + inherited);
        jvm.options().forEach(option -> server.environment().merge(SERVER_OPTIONS, " " + option, String::concat));
        return server;
    }

    /** Returns the command that prints a new secret. */
    ProcessBuilder secret() {
        return launcher == null ? server(List.of(), List.of("secret")) : script(jvm, launcher, List.of("secret"));
    }

    /** Returns the command that runs the command-line client with these arguments. */
    ProcessBuilder command(List<String> args) {
        if (launcher == null) {
            Path jar = build.directory().resolve("reactive-client/target/fluxkeeper-cli.jar");
            return new JavaProgram(jar.toString(), List.of(), "io.fluxkeeper.client.cli.Main", args).builder();
        }
        return script(jvm, launcher, args);
    }

    private static ProcessBuilder script(ServerJvm jvm, Path file, List<String> args) {
        ProcessBuilder script = new ProcessBuilder(file.toString());
        script.command().addAll(args);
        script.environment().put("JAVA_HOME", jvm.home().toString());
        return script;
    }
}
