package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Command(
        name = "tree",
        sortOptions = false,
        description = {"Draws a znode and its descendants as a tree.", ""})
final class TreeCommand extends ServiceCommand {
    /** How many children to prefetch per level. */
    private static final int AHEAD = 32;

    @Option(names = "--data", order = 1, description = "Also print the start of each znode's data.")
    private boolean withData;

    @Option(
            names = {"-L", "--depth"},
            order = 2,
            paramLabel = "N",
            converter = Arguments.LevelsConverter.class,
            description = "Show at most this many levels below the znode.")
    private int depth = Integer.MAX_VALUE;

    @Mixin
    private AtOption at = new AtOption();

    @Parameters(
            arity = "0..1",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree. Default: /")
    private ZnodePath path = ZnodePath.ROOT;

    /**
     * A znode to draw.
     *
     * @param notKept the error if the znode's past value is not kept; otherwise null
     */
    private record Node(
            ListedChild znode,
            boolean mayHaveChildren,
            @Nullable String notKept) {
        static Node of(ListedChild znode) {
            Stat stat = znode.stat();
            return new Node(znode, stat != null && stat.numChildren() > 0, null);
        }

        static Node of(String name, PastEntry entry, boolean mayHaveChildren) {
            PastZnode then = entry.then();
            return new Node(
                    new ListedChild(name, then == null ? null : then.data(), PastEntries.stat(entry)),
                    mayHaveChildren,
                    entry.status() == PastEntry.Status.NOT_KEPT ? Failures.describe(PastEntries.failure(entry)) : null);
        }
    }

    private record Level(ZnodePath parent, String indent, BlockingFluxIterator<Node> children) {}

    private final Deque<Level> open = new ArrayDeque<>();
    private long unreadable;
    private boolean anyNotKept;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forReads();
        Node top = service.await(top(client));
        try {
            visit(client, path, top, "", "");
            while (!open.isEmpty() && !isOutputClosed()) {
                Level level = open.element();
                if (!level.children().hasNext()) {
                    open.pop();
                    continue;
                }
                Node child = level.children().next();
                boolean last = !level.children().hasNext();
                visit(
                        client,
                        level.parent().child(child.znode().name()),
                        child,
                        level.indent() + (last ? "└── " : "├── "),
                        level.indent() + (last ? "    " : "│   "));
            }
        } finally {
            open.forEach(level -> level.children().close());
        }
        if (unreadable > 0) {
            environment().console().printError("NO_AUTH: the tree is incomplete; unreadable znodes: " + unreadable);
        }
        return unreadable > 0 || anyNotKept ? Cli.REFUSED : Cli.OK;
    }

    private Mono<Node> top(FluxkeeperClient client) {
        PastTree past = at.of(client);
        return past == null
                ? client.raw()
                        .get(path.value())
                        .map(top -> Node.of(new ListedChild(path.value(), NullableBytes.of(top.data()), top.stat())))
                : past.entries(path.value(), 0, withData).single().map(top -> Node.of(path.value(), top, true));
    }

    private Flux<Node> children(FluxkeeperClient client, ZnodePath parent) {
        PastTree past = at.of(client);
        if (past == null) {
            return client.raw()
                    .list(ChildrenSpec.of(parent.value()), withData)
                    .onErrorComplete(NoNodeException.class)
                    .map(Node::of);
        }
        // A past stat does not say whether the znode had children. The entry that follows it does, and saves a request
        // per leaf.
        return past.entries(parent.value(), 2, withData)
                .buffer(2, 1)
                .filter(pair -> parent.equals(pair.get(0).path().parent()))
                .map(pair -> {
                    ZnodePath child = pair.get(0).path();
                    return Node.of(
                            child.name(),
                            pair.get(0),
                            pair.size() == 2 && child.contains(pair.get(1).path()));
                });
    }

    private void visit(FluxkeeperClient client, ZnodePath znodePath, Node node, String branch, String indentBelow) {
        ListedChild znode = node.znode();
        String notKept = node.notKept();
        print(() -> branch + znode.name() + (notKept == null ? suffix(znode) : " (value not kept)"), () -> {
            JsonLine line = new JsonLine().put("path", znodePath.value());
            line = at.point() == null ? line.putStat(znode.stat()) : line.putPastStat(znode.stat());
            return withData ? line.putData(znode.data()) : line;
        });
        if (notKept != null) {
            environment().console().printError(notKept);
            anyNotKept = true;
        } else if (znode.stat() == null) {
            unreadable++;
        }
        if (node.mayHaveChildren() && open.size() < depth) {
            open.push(
                    new Level(znodePath, indentBelow, new BlockingFluxIterator<>(children(client, znodePath), AHEAD)));
        }
    }

    private String suffix(ListedChild znode) {
        Stat stat = znode.stat();
        if (stat == null) {
            return " (not readable)";
        }
        if (!withData || stat.dataLength() == 0) {
            return "";
        }
        byte[] data = znode.data();
        return data == null ? " (" + stat.dataLength() + " bytes)" : " = " + OutputFormat.preview(data);
    }
}
