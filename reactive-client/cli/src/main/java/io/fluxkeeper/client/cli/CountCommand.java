package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.cli.SubtreeWalker.Branch;
import io.fluxkeeper.client.inspect.TopN;
import io.fluxkeeper.core.znode.Stat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
        name = "count",
        sortOptions = false,
        description = {
            "Counts the znodes at and below a path, and the bytes of their data.",
            "The first line is the total. One line follows for each child's subtree,",
            "sorted by number of znodes.",
            ""
        })
final class CountCommand extends SurveyCommand {
    private static final List<String> HEADER = List.of("ZNODES", "BYTES", "PATH");

    private final Branch others = new Branch(path);
    private long branches;
    private @Nullable TopN<Branch> biggest;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        TopN<Branch> shown = new TopN<>(
                top,
                Comparator.comparingLong((Branch branch) -> branch.znodes)
                        .thenComparingLong(branch -> branch.bytes)
                        .thenComparing(branch -> branch.path, Comparator.reverseOrder()));
        biggest = shown;
        Stat stat = survey(service);
        List<Branch> children = shown.sorted();
        long znodes = others.znodes;
        long bytes = others.bytes;
        for (Branch child : children) {
            others.znodes -= child.znodes;
            others.bytes -= child.bytes;
        }
        print(znodes + 1, bytes + stat.dataLength(), children);
        return reportUnreadable();
    }

    @Override
    public void onBranchEnd(Branch branch) {
        branches++;
        others.znodes += branch.znodes;
        others.bytes += branch.bytes;
        if (biggest != null) {
            biggest.add(branch);
        }
    }

    private void print(long znodes, long bytes, List<Branch> children) {
        long more = branches - children.size();
        if (environment().json()) {
            print(() -> "", () -> json(path.value(), znodes, bytes));
            children.forEach(child -> print(() -> "", () -> json(child.path.value(), child.znodes, child.bytes)));
            if (more > 0) {
                print(() -> "", () -> json(null, others.znodes, others.bytes).put("others", more));
            }
            return;
        }
        List<List<String>> rows = new ArrayList<>(List.of(HEADER));
        rows.add(row(znodes, bytes, path.value()));
        children.forEach(child -> rows.add(row(child.znodes, child.bytes, child.path.value())));
        if (more > 0) {
            rows.add(row(others.znodes, others.bytes, "(" + more + " more)"));
        }
        OutputFormat.table(rows).forEach(environment().console().out()::println);
    }

    private static List<String> row(long znodes, long bytes, String what) {
        return List.of(Long.toString(znodes), Long.toString(bytes), what);
    }

    private static JsonLine json(@Nullable String path, long znodes, long bytes) {
        return new JsonLine().put("path", path).put("znodes", znodes).put("bytes", bytes);
    }
}
