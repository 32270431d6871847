package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import io.fluxkeeper.samples.processes.JavaProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A load generator in a process of its own, which has the service's client library on its class path. It answers each
 * input line with one result line, and exits at the end of its input, so it never outlives its parent.
 */
final class LoadChild implements AutoCloseable {
    /** The prefix of every result line. */
    private static final String ANSWER = "load: ";

    /** The most heap that is allocated at the start, however large the servers' heap is. */
    private static final long TOUCHED_KIB_MAX = 512 << 10;

    /** The child's side: answers the lines of the input. */
    interface Service {
        void serve(Client client, BufferedReader input) throws IOException, InterruptedException;
    }

    private final Process process;
    private final BufferedReader answers;

    private LoadChild(Process process) {
        this.process = process;
        this.answers = process.inputReader(StandardCharsets.UTF_8);
    }

    /** @param main a class whose {@code main} calls {@link #run} */
    static LoadChild start(ServiceSpec service, String heap, Class<?> main) throws IOException {
        Process process = new JavaProgram(
                        service.loadClassPath(),
                        heapOptions(heap),
                        main.getName(),
                        List.of(service.client().name()))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly, "load-shutdown"));
        return new LoadChild(process);
    }

    /** A heap that grows at a random moment would charge its page faults to the rounds of one service. */
    static List<String> heapOptions(String heap) {
        int unit = heap.length() - 1;
        long kibibytes = Long.parseLong(heap.substring(0, unit))
                << (10 * "kmg".indexOf(Character.toLowerCase(heap.charAt(unit))));
        return List.of("-Xmx" + heap, "-Xms" + Math.min(kibibytes, TOUCHED_KIB_MAX) + "k", "-XX:+AlwaysPreTouch");
    }

    /** In the child: runs the service, reports a failure to the parent, and exits. */
    static void run(String[] args, Service service) {
        System.setProperty("reactor.netty.ioWorkerCount", "2");
        try {
            service.serve(
                    Client.valueOf(args[0]),
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)));
        } catch (IOException | InterruptedException | RuntimeException | LinkageError failed) {
            answer("failed: " + failed);
            System.exit(1);
        }
        System.exit(0);
    }

    /** In the child: prints a result line. */
    static void answer(Object result) {
        System.out.println(ANSWER + result);
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    /** Sends a line and returns its result, skipping log output from libraries. */
    String send(String command) throws IOException {
        process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        String last = "(no output)";
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            if (line.startsWith(ANSWER + "failed")) {
                throw new IOException("the load generator " + line.substring(ANSWER.length()));
            } else if (line.startsWith(ANSWER)) {
                return line.substring(ANSWER.length());
            }
            last = line;
        }
        throw new IOException("the load generator exited; its last line was: " + last);
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
