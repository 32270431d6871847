package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.inspect.TopN;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "biggest",
        sortOptions = false,
        description = {"Shows the znodes at and below a path that have the most data, or the most children.", ""})
final class BiggestCommand extends SurveyCommand {
    private static final List<String> HEADER = List.of("BYTES", "CHILDREN", "PATH");

    @Option(names = "--children", order = 2, description = "Sort by number of children instead of data size.")
    private boolean byChildren;

    private @Nullable TopN<Sized> biggest;

    private record Sized(ZnodePath path, int bytes, int children) {}

    @Override
    int run(BlockingClient service) throws InterruptedException {
        Comparator<Sized> bySize = byChildren
                ? Comparator.comparingInt(Sized::children).thenComparingInt(Sized::bytes)
                : Comparator.comparingInt(Sized::bytes).thenComparingInt(Sized::children);
        TopN<Sized> shown = new TopN<>(top, bySize.thenComparing(Sized::path, Comparator.reverseOrder()));
        biggest = shown;
        add(path, survey(service));
        print(shown.sorted());
        return reportUnreadable();
    }

    @Override
    public void onZnode(SubtreeWalker.Branch branch, ZnodePath znode, @Nullable Stat stat, byte @Nullable [] data) {
        super.onZnode(branch, znode, stat, data);
        if (stat != null) {
            add(znode, stat);
        }
    }

    private void add(ZnodePath znode, Stat stat) {
        if (biggest != null) {
            biggest.add(new Sized(znode, stat.dataLength(), stat.numChildren()));
        }
    }

    private void print(List<Sized> znodes) {
        if (environment().json()) {
            znodes.forEach(znode -> print(
                    () -> "",
                    () -> new JsonLine()
                            .put("path", znode.path.value())
                            .put("bytes", znode.bytes)
                            .put("children", znode.children)));
            return;
        }
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        znodes.forEach(znode ->
                rows.add(List.of(Integer.toString(znode.bytes), Integer.toString(znode.children), znode.path.value())));
        OutputFormat.table(rows).forEach(environment().console().out()::println);
    }
}
