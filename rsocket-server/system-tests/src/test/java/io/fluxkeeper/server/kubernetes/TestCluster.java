package io.fluxkeeper.server.kubernetes;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.nio.file.Path;

/** A cluster in its own user, process, mount and network namespaces. Closing it ends every process in them. */
public final class TestCluster implements AutoCloseable {
    private static final Path SCRIPTS =
            Path.of("system-tests/src/test/resources/kubernetes").toAbsolutePath();
    private static final int REPORTED_CHARACTERS_MAX = 3_000;

    /** The kubelet has no streaming API, so a shell function stands in for {@code kubectl exec POD -- COMMAND}. */
    private static final String PRELUDE = """
            set -euo pipefail
            kubectl() { if [ "$1" = exec ]; then bash "$SCRIPTS/container" "$2" "${@:4}"; else command kubectl "$@"; fi; }
            """;

    private final Path directory;
    private final Path archive;
    private final ChildProcess namespaces;

    /**
     * Starts the API server, without waiting for it.
     *
     * @param archive the unpacked archive, which is every pod's image
     */
    public TestCluster(Path directory, Path archive) {
        this.directory = directory;
        this.archive = archive;
        namespaces = isolated("unshare", "--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc")
                .arguments("bash", SCRIPTS.resolve("api-server"))
                .outputTo(directory.resolve("api-server.log"))
                .start();
    }

    public void awaitApiServer() {
        namespaces.awaitLine(line -> line.contains("namespaces are ready"));
        await("kubectl get --raw /readyz && kubectl get namespace default");
    }

    /** From now on, pods are created and run. */
    public void startNode() {
        inside("bash", SCRIPTS.resolve("node"), Launcher.jdkTool("java"), "-Xmx64m", "-XX:TieredStopAtLevel=1")
                .main(Kubelet.class)
                .outputTo(directory.resolve("kubelet.log"))
                .start();
    }

    /** Runs Bash commands that must succeed, and returns their output. */
    public String run(String commands) {
        ChildProcess.Result result = attempt(commands);
        assertThat(result.code())
                .as(() -> commands + "\n" + result.output() + logs())
                .isZero();
        return result.output();
    }

    /** Runs Bash commands that must fail, and returns their output. */
    public String refusal(String commands) {
        ChildProcess.Result result = attempt(commands);
        assertThat(result.code()).as("%s%n%s", commands, result.output()).isNotZero();
        return result.output();
    }

    /** Repeats a Bash condition until it holds. */
    public void await(String condition) {
        run("until " + condition + "; do sleep 1; done");
    }

    private ChildProcess.Result attempt(String commands) {
        return inside("timeout", SOON.toSeconds(), "bash", "-c", PRELUDE + commands)
                .run();
    }

    private Launcher inside(Object... command) {
        ProcessHandle first = ProcessHandle.of(namespaces.pid())
                .flatMap(unshare -> unshare.children().findFirst())
                .orElseThrow(() -> new AssertionError("the API server has stopped" + logs()));
        return isolated("nsenter", "--target", first.pid(), "--user", "--preserve-credentials")
                .arguments("--net", "--pid", "--mount", "--wd")
                .arguments(command);
    }

    /** Hides the developer's clusters, plugins and proxies. */
    private Launcher isolated(Object... command) {
        return Launcher.command(command)
                .directory(directory)
                .withoutEnvironment("")
                .environment("PATH", System.getenv("PATH"))
                .environment("JAVA_HOME", System.getProperty("java.home"))
                .environment("HOME", directory.toString())
                .environment("KUBECONFIG", directory.resolve("kubeconfig").toString())
                .environment("CLUSTER", directory.toString())
                .environment("ARCHIVE", archive.toString())
                .environment("SCRIPTS", SCRIPTS.toString());
    }

    private String logs() {
        return Launcher.command("sh", "-c", "tail -v -c " + REPORTED_CHARACTERS_MAX + " *.log")
                .directory(directory)
                .run()
                .output();
    }

    /** The first process of a namespace exits last, and {@code unshare} after it. */
    @Override
    public void close() {
        try (namespaces) {
            ProcessHandle.of(namespaces.pid())
                    .ifPresent(unshare -> unshare.children().forEach(ProcessHandle::destroyForcibly));
            namespaces.awaitExit(SOON);
        }
    }
}
