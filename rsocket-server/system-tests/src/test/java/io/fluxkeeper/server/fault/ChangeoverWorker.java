package io.fluxkeeper.server.fault;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.server.recipe.CuratorRecipe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A process that repeatedly contends for all {@link #PATHS}, with Curator's recipes or with ours. The holder also takes
 * an OS file lock, which is released at once if the process is killed. If the file lock is already held, mutual
 * exclusion is broken. Prints a line per acquisition, and exits when standard input closes.
 */
final class ChangeoverWorker {
    static final List<String> PATHS = List.of("/latch", "/selector", "/mutex", "/read-write");
    static final String CURATOR = "curator";
    static final String HELD = "held ";
    static final String OVERLAP = "OVERLAP ";

    /** Longer than a leader election, because Curator's locks do not stop their holder when its session expires. */
    private static final int SESSION_MILLIS = 8_000;

    private static final int RETRY_MILLIS = 100;
    private static final Duration TURN = Duration.ofMillis(30);

    private interface Recipes {
        void hold(String path, boolean shared, Runnable work) throws Exception;
    }

    private ChangeoverWorker() {}

    /** @param args {@link #CURATOR} or another word, addresses, the directory of the files to lock */
    public static void main(String[] args) throws IOException {
        Recipes recipes = args[0].equals(CURATOR) ? curators(args[1]) : ours(args[1]);
        for (String path : PATHS) {
            new Thread(() -> contend(recipes, path, Path.of(args[2] + path))).start();
        }
        System.in.readAllBytes();
        System.exit(0);
    }

    private static Recipes curators(String addresses) {
        CuratorFramework curator = CuratorFrameworkFactory.newClient(
                addresses, SESSION_MILLIS, SESSION_MILLIS, new RetryForever(RETRY_MILLIS));
        curator.start();
        return (path, shared, work) -> recipeAt(path, shared).hold(curator, path, work);
    }

    private static CuratorRecipe recipeAt(String path, boolean shared) {
        return switch (path) {
            case "/latch" -> CuratorRecipe.LATCH;
            case "/selector" -> CuratorRecipe.SELECTOR;
            case "/mutex" -> CuratorRecipe.MUTEX;
            default -> shared ? CuratorRecipe.READ : CuratorRecipe.WRITE;
        };
    }

    private static Recipes ours(String addresses) {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(addresses)
                .sessionTimeout(Duration.ofMillis(SESSION_MILLIS))
                .connect()
                .block();
        return (path, shared, work) -> {
            Mono<?> turn = Mono.fromRunnable(work).subscribeOn(Schedulers.boundedElastic());
            if (path.equals("/latch") || path.equals("/selector")) {
                Election.of(path).lead(client, term -> turn).blockLast();
            } else {
                DistributedLock.of(shared ? LockSpec.shared(path) : LockSpec.exclusive(path))
                        .using(client, fence -> turn)
                        .blockLast();
            }
        };
    }

    private static void contend(Recipes recipes, String path, Path file) {
        for (long turn = 0; ; turn++) {
            boolean shared = path.equals("/read-write") && turn % 3 != 0;
            try {
                recipes.hold(path, shared, () -> occupy(path, file, shared));
            } catch (Exception failed) {
                System.out.println(path + " begins again after " + failed);
                LockSupport.parkNanos(TURN.toNanos());
            }
        }
    }

    private static void occupy(String path, Path file, boolean shared) {
        try (FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE);
                FileLock lock = channel.tryLock(0, 1, shared)) {
            System.out.println((lock == null ? OVERLAP : HELD) + path);
            Thread.sleep(TURN.toMillis());
        } catch (InterruptedException turnIsOver) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
