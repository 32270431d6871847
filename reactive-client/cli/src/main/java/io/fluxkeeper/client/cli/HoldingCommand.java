package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.cli.job.JobSupervisor;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Base class of the commands that run a program while holding a lock. If the session's lease is about to run out, the
 * command stops the program. It does so early enough that both SIGTERM and SIGKILL take effect before another client
 * can acquire the lock. The command releases the lock by closing its session.
 */
abstract class HoldingCommand extends ServiceCommand {
    /** The program gets SIGTERM when only 1/{@code NOTICE_SHARE} of the session timeout is left on the lease. */
    private static final int NOTICE_SHARE = 3;

    /**
     * After SIGTERM, the program may use 1/{@code GRACE_SHARE} of the remaining lease to exit before it gets SIGKILL.
     */
    private static final int GRACE_SHARE = 2;

    /** The exit code for a program that cannot be started, as in shells. */
    private static final int NOT_STARTED = 127;

    @Option(
            names = "--grace",
            order = 7,
            paramLabel = "TIME",
            converter = Arguments.TimeConverter.class,
            description =
                    "How long the command may take to end after SIGTERM or Ctrl-C, before it is killed. Default: 1m")
    private Duration grace = Duration.ofMinutes(1);

    @Option(
            names = "--session-timeout",
            order = 8,
            paramLabel = "TIME",
            converter = Arguments.TimeConverter.class,
            description = "How long the lock survives without contact with the ensemble. Default: 10s")
    private @Nullable Duration sessionTimeout;

    @Option(
            names = "--leave-background",
            order = 9,
            description = "Release the lock when the command exits, although its background processes still run.")
    private boolean leavesBackground;

    @Option(
            names = "--name",
            order = 1,
            paramLabel = "NAME",
            converter = Arguments.DataConverter.class,
            description = "A name for this holder, stored as the data of the holder's znode.")
    private @Nullable String name;

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The path of the lock; created if it does not exist.")
    ZnodePath path = ZnodePath.ROOT;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "The program to run, with its arguments. Put -- before the program name.")
    private List<String> command = new ArrayList<>();

    /** Returns the lock to acquire; the caller adds the holder's name. */
    abstract LockSpec lock();

    /** The exit code if another client holds the lock for too long. */
    int exitCodeIfBusy() {
        return Cli.REFUSED;
    }

    /** Whether the program is a service, whose failure stops its background processes. */
    boolean failsOver() {
        return false;
    }

    /** The exit code after the lock is lost; null to reacquire the lock and restart the program. */
    abstract @Nullable Integer exitCodeIfLost();

    @Override
    final int run(BlockingClient service) throws InterruptedException {
        JobSupervisor.standBy();
        FluxkeeperClient client = service.forLongRunningCommand(sessionTimeout);
        Console console = environment().console();
        if (sessionTimeout != null && !sessionTimeout.equals(client.sessionTimeout())) {
            console.printError("warning: the ensemble's settings limit the session timeout to "
                    + Arguments.TimeConverter.text(client.sessionTimeout()));
        }
        reportOutages(client);
        Duration notice = client.sessionTimeout().dividedBy(NOTICE_SHARE);
        LockSpec spec = name == null ? lock() : lock().heldBy(name);
        while (true) {
            Lease lease = acquire(service, client, spec.notice(notice));
            if (lease == null) {
                return exitCodeIfBusy();
            }
            JobSupervisor.Ending ending = runJob(client, lease, notice.dividedBy(GRACE_SHARE));
            if (!ending.lost()) {
                return ending.exitCode();
            }
            console.printError("lost the lock " + path.value() + ": " + command.get(0)
                    + (ending.survivors().isEmpty() ? " was stopped" : " could not be stopped, and still runs"));
            lease.release().subscribe();
            Integer code = exitCodeIfLost();
            if (code != null || ending.stopped()) {
                return code == null ? ending.exitCode() : code;
            }
            Optional<String> survivors = ending.awaitSurvivors(grace);
            if (survivors.isPresent()) {
                console.printError("not starting " + command.get(0) + " again; stop its remaining processes first: "
                        + survivors.get());
                return Cli.REFUSED;
            }
        }
    }

    /** Acquires the lock. If it is not acquired in time, prints an error and returns null. */
    private @Nullable Lease acquire(BlockingClient service, FluxkeeperClient client, LockSpec spec)
            throws InterruptedException {
        Console console = environment().console();
        Disposable waiting = console.delayedNotice("waiting for " + path.value())
                .then(Mono.defer(() -> capacityError(client)))
                .subscribe(console::printError);
        try {
            return service.awaitEnd(DistributedLock.of(spec)
                            .acquire(client)
                            .map(Optional::of)
                            .onErrorResume(TimeoutException.class, taken -> {
                                waiting.dispose();
                                console.printError(String.valueOf(taken.getMessage()));
                                return Mono.just(Optional.empty());
                            }))
                    .orElse(null);
        } finally {
            waiting.dispose();
        }
    }

    /**
     * Tries the lock once if it has no contenders. Emits the error message if the tree is full or a quota is
     * exceeded, and otherwise completes empty. The lock recipe retries these two errors silently, so without this check
     * the user would assume that another client holds the lock.
     */
    private Mono<String> capacityError(FluxkeeperClient client) {
        return client.raw()
                .exists(path.value())
                .filter(stat -> stat.numChildren() > 0)
                .hasElement()
                .filter(contended -> !contended)
                .flatMapMany(free ->
                        DistributedLock.of(lock().waitAtMost(Duration.ZERO)).using(client, fence -> Mono.empty()))
                .then(Mono.<String>empty())
                .onErrorResume(
                        failure -> isCapacityError(failure) ? Mono.justOrEmpty(failure.getMessage()) : Mono.empty());
    }

    /**
     * Whether the tree is full or a quota is exceeded. The lock recipe reports or retries all other failures itself.
     */
    private static boolean isCapacityError(Throwable failure) {
        return failure instanceof RefusedException refused
                && (refused.code() == ErrorCode.TREE_FULL || refused.code() == ErrorCode.QUOTA_EXCEEDED);
    }

    private JobSupervisor.Ending runJob(FluxkeeperClient client, Lease lease, Duration lossGrace)
            throws InterruptedException {
        Console console = environment().console();
        console.out().flush();
        ProcessBuilder program = new ProcessBuilder(command).inheritIO();
        program.environment()
                .put("FLUXKEEPER_FENCE", Long.toString(lease.fence().number()));
        try {
            return new JobSupervisor(
                            new JobSupervisor.Rules(grace, leavesBackground, failsOver()),
                            lease,
                            client::leaseLeft,
                            console::printError)
                    .run(program, lossGrace);
        } catch (IOException notStarted) {
            console.printError(String.valueOf(notStarted.getMessage()));
            return new JobSupervisor.Ending(NOT_STARTED, false, false, List.of());
        }
    }
}
