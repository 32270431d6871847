package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RawClient;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.Deque;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Flux;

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

    @Parameters(
            arity = "0..1",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "The root of the subtree. Default: /")
    private ZnodePath path = ZnodePath.ROOT;

    private record Level(ZnodePath parent, String indent, BlockingFluxIterator<ListedChild> children) {}

    private final Deque<Level> open = new ArrayDeque<>();
    private long unreadable;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        RawClient client = service.forReads().raw();
        ServerReply.Data top = service.await(client.get(path.value()));
        try {
            visit(client, path, new ListedChild(path.value(), NullableBytes.of(top.data()), top.stat()), "", "");
            while (!open.isEmpty() && !isOutputClosed()) {
                Level level = open.element();
                if (!level.children().hasNext()) {
                    open.pop();
                    continue;
                }
                ListedChild child = level.children().next();
                boolean last = !level.children().hasNext();
                visit(
                        client,
                        level.parent().child(child.name()),
                        child,
                        level.indent() + (last ? "└── " : "├── "),
                        level.indent() + (last ? "    " : "│   "));
            }
        } finally {
            open.forEach(level -> level.children().close());
        }
        if (unreadable > 0) {
            environment().console().printError("NO_AUTH: the tree is incomplete; unreadable znodes: " + unreadable);
            return Cli.REFUSED;
        }
        return Cli.OK;
    }

    private void visit(RawClient client, ZnodePath at, ListedChild znode, String branch, String indentBelow) {
        Stat stat = znode.stat();
        print(() -> branch + znode.name() + suffix(znode), () -> {
            JsonLine line = new JsonLine().put("path", at.value()).putStat(stat);
            return withData ? line.putData(znode.data()) : line;
        });
        if (stat == null) {
            unreadable++;
        } else if (stat.numChildren() > 0 && open.size() < depth) {
            Flux<ListedChild> children =
                    client.list(ChildrenSpec.of(at.value()), withData).onErrorComplete(NoNodeException.class);
            open.push(new Level(at, indentBelow, new BlockingFluxIterator<>(children, AHEAD)));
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
