package io.fluxkeeper.samples.wordcount;

import io.fluxkeeper.client.recipe.partition.Share;
import io.fluxkeeper.client.recipe.task.Progress;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Shows progress as one line per worker, with a symbol for each piece of the corpus that the worker holds. On a
 * terminal, the display is redrawn in place. If output is redirected, lines are appended only when something happens.
 */
final class ProgressDisplay {
    private static final int COLUMNS = 50;

    private final PrintStream out;
    private final boolean inPlace;
    private final List<String> names;

    private List<Share> shares = List.of();
    private Progress progress;
    private int drawn;

    ProgressDisplay(PrintStream out, boolean inPlace, List<String> names, int files) {
        this.out = out;
        this.inPlace = inPlace;
        this.names = names;
        this.progress = new Progress(files, 0, 0);
    }

    synchronized void show(List<Share> now) {
        shares = now;
        if (inPlace) {
            draw();
        }
    }

    synchronized void show(Progress now) {
        progress = now;
        if (inPlace || now.isOver()) {
            draw();
        }
    }

    /** Prints a message that stays above the progress display. */
    synchronized void say(String what) {
        erase();
        out.println(what);
        draw();
    }

    private void erase() {
        if (inPlace && drawn > 0) {
            out.print("\033[" + drawn + "A\033[J");
        }
        drawn = 0;
    }

    private void draw() {
        erase();
        List<String> lines = new ArrayList<>();
        for (String name : names) {
            Set<Integer> pieces = new TreeSet<>();
            shares.stream()
                    .filter(share -> share.worker().equals(name))
                    .forEach(share -> pieces.addAll(share.partitions()));
            lines.add(String.format("  %-6s |%s| has %3d files", name, strip(pieces), pieces.size()));
        }
        lines.add(String.format("  %d of %d files are counted", progress.done(), progress.tasks()));
        lines.forEach(out::println);
        drawn = lines.size();
    }

    private String strip(Set<Integer> pieces) {
        StringBuilder strip = new StringBuilder(".".repeat(COLUMNS));
        pieces.forEach(piece -> strip.setCharAt(Math.min(COLUMNS - 1, piece * COLUMNS / progress.tasks()), '#'));
        return strip.toString();
    }
}
