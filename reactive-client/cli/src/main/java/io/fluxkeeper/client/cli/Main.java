package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.cli.job.Interruption;
import io.fluxkeeper.client.cli.job.JobSupervisor;
import io.fluxkeeper.link.process.Signals;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The process entry point for {@link Cli}: sets up the streams, and exits cleanly on a signal. */
public final class Main {
    /**
     * After a signal, the process waits this long for the session to close. If the session is still open by then, the
     * process exits and the session expires later.
     */
    private static final int CLOSING_SECONDS = 3;

    private Main() {}

    public static void main(String[] args) {
        LibraryDefaults.apply();
        JobSupervisor.claimProcess();
        Thread running = Thread.currentThread();
        AtomicBoolean ending = new AtomicBoolean();
        CountDownLatch ended = new CountDownLatch(1);
        AtomicBoolean interrupted = new AtomicBoolean();
        Runnable _ = Signals.handle("INT", () -> {
            interrupted.set(true);
            System.exit(Interruption.EXIT_CODE);
        });
        Runnable onExit = () -> {
            interrupt(running, ending, ended);
            if (interrupted.get()) {
                Interruption.raise();
            }
        };
        Runtime.getRuntime().addShutdownHook(new Thread(onExit, "fluxkeeper-interrupt"));
        // Write UTF-8 regardless of the locale, so that znode data is printed byte for byte.
        StandardOutput written = new StandardOutput(new FileOutputStream(FileDescriptor.out));
        PrintStream out = new PrintStream(new BufferedOutputStream(written), false, StandardCharsets.UTF_8);
        PrintStream err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        int code = Cli.run(args, System.in, out, err, ending);
        if (written.lost() != null) {
            err.println("fluxkeeper: the output could not be written: " + written.lost());
            code = Cli.OUTPUT_LOST;
        }
        if (code == Interruption.EXIT_CODE && !ending.get()) { // a job's supervisor has handled the signal
            interrupted.set(true);
        }
        ended.countDown();
        System.exit(code);
    }

    private static void interrupt(Thread running, AtomicBoolean ending, CountDownLatch ended) {
        if (ended.getCount() == 0) {
            return;
        }
        ending.set(true);
        running.interrupt();
        try {
            if (!ended.await(CLOSING_SECONDS, TimeUnit.SECONDS)) {
                System.err.println("fluxkeeper: the session could not be closed in time and will expire");
            }
        } catch (InterruptedException again) {
            Thread.currentThread().interrupt();
        }
    }
}
