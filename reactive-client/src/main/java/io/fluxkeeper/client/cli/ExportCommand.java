package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Command(
        name = "export",
        sortOptions = false,
        description = {
            "Prints a znode and everything below it, as of one moment: a JSON object per line, which `import` reads again.",
            "Ephemeral znodes are left out.",
            ""
        })
final class ExportCommand extends ServiceCommand {
    /** Lists asked for at once. */
    private static final int LISTS_MAX = 32;

    @Option(names = "--acl", description = "Print access control lists too, where there are any.")
    private boolean withAcl;

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "What to begin with; / for everything but what the service keeps for itself.")
    private ZnodePath path = ZnodePath.ROOT;

    /** One that is to be printed. @param acl null for open to all, or not asked for */
    private record Znode(TreeEvent.Present there, @Nullable List<Acl> acl) {}

    @Override
    int run(Service service) throws InterruptedException {
        FluxkeeperClient client = service.forReads();
        if (service.awaitPossibly(client.exists(path.value())) == null) {
            surroundings().console().complain("NO_NODE: " + path + " does not exist");
            return Cli.REFUSED;
        }
        AtomicInteger beginnings = new AtomicInteger();
        Flux<TreeEvent.Present> znodes = client.observe(
                        ObserveSpec.subtree(path.value()).includingData())
                .doOnNext(event -> {
                    if (event instanceof TreeEvent.Reset && beginnings.incrementAndGet() > 1) {
                        throw new IllegalStateException("it begins anew");
                    }
                })
                .takeUntil(event -> event instanceof TreeEvent.Exact)
                .ofType(TreeEvent.Present.class)
                .filter(znode -> lasts(znode) && !ServiceZnodes.contain(client.root(), znode.path()));
        try {
            print(service, znodes, client);
            return Cli.OK;
        } catch (IllegalStateException failed) {
            if (beginnings.get() < 2) {
                throw failed;
            }
            surroundings()
                    .console()
                    .complain("the peer was lost, and what was printed is not of one moment: try again");
            return Cli.NOT_REACHABLE;
        }
    }

    private void print(Service service, Flux<TreeEvent.Present> znodes, FluxkeeperClient client)
            throws InterruptedException {
        service.awaitEnd(znodes.flatMapSequential(znode -> with(client, znode), LISTS_MAX)
                .publishOn(Schedulers.boundedElastic())
                .doOnNext(znode -> surroundings().console().out().println(line(znode)))
                .then(Mono.just(true)));
    }

    private static boolean lasts(TreeEvent.Present znode) {
        return znode.stat() != null && znode.stat().ephemeralOwner().equals(SessionId.NONE);
    }

    private Mono<Znode> with(FluxkeeperClient client, TreeEvent.Present znode) {
        return withAcl
                ? client.acl(znode.path().value())
                        .map(access -> Optional.ofNullable(access.acl()))
                        .onErrorResume(NoNodeException.class, gone -> Mono.just(Optional.empty()))
                        .map(acl -> new Znode(znode, acl.orElse(null)))
                : Mono.just(new Znode(znode, null));
    }

    private static JsonLine line(Znode znode) {
        JsonLine line = new JsonLine().put("path", znode.there.path().value()).putData(znode.there.data());
        return znode.acl == null ? line : line.put("acl", AclText.of(znode.acl));
    }
}
