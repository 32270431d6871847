package io.fluxkeeper.core.simulation.mutant;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The file that lists each mutant of each simulation with a seed that has caught it. */
public final class SeedTable {
    /** The project's table. The path is valid in the working directories of all modules that have mutants. */
    public static final SeedTable RECORDED = new SeedTable(Path.of("../core/src/test/resources/mutant-seeds.txt"));

    private static final String HEADER =
            "# simulation | a seed that catches the mutant, or ? | mutant; see core/docs/internals/testing.md";
    private static final String UNKNOWN = "?";

    private final Path file;

    private record Row(String simulation, @Nullable Long seed, String mutant) {
        static Row parse(String line) {
            String[] cells = line.strip().split("\\s*\\|\\s*", 3);
            if (cells.length < 3 || !cells[1].matches("\\?|\\d+")) {
                throw new IllegalArgumentException("a row must have the form 'simulation | seed | mutant': " + line);
            }
            return new Row(cells[0], cells[1].equals(UNKNOWN) ? null : Long.valueOf(cells[1]), cells[2]);
        }

        boolean isFor(String otherSimulation, String otherMutant) {
            return simulation.equals(otherSimulation) && mutant.equals(otherMutant);
        }

        String line() {
            return "%-11s | %8s | %s".formatted(simulation, seed == null ? UNKNOWN : seed, mutant);
        }
    }

    SeedTable(Path file) {
        this.file = file;
    }

    /** The names of the simulation's mutants, with or without a seed. */
    public List<String> mutantsOf(String simulation) {
        return rows().filter(row -> row.simulation().equals(simulation))
                .map(Row::mutant)
                .toList();
    }

    @Nullable Long seedOf(String simulation, String mutant) {
        return rows().filter(row -> row.isFor(simulation, mutant))
                .findFirst()
                .map(Row::seed)
                .orElse(null);
    }

    /** Adds or replaces one row. The file is replaced atomically, so a run may be killed at any time. */
    synchronized void put(String simulation, String mutant, @Nullable Long seed) {
        Stream<String> lines = Stream.concat(
                        rows().filter(row -> !row.isFor(simulation, mutant)),
                        Stream.of(new Row(simulation, seed, mutant)))
                .sorted(Comparator.comparing(Row::simulation).thenComparing(Row::mutant))
                .map(Row::line);
        Path next = file.resolveSibling(
                file.getFileName() + "." + ProcessHandle.current().pid());
        try {
            Files.write(next, Stream.concat(Stream.of(HEADER), lines).toList());
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Stream<Row> rows() {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> !line.startsWith("#"))
                    .map(Row::parse);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
