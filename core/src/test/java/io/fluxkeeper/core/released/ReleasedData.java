package io.fluxkeeper.core.released;

import io.fluxkeeper.core.consensus.Algorithm;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The data directories of three peers of a released version: their journals are cut, one was stopped in order, two were
 * killed.
 *
 * @param commit of the version that wrote them
 * @param folder of the data below that of the algorithm; empty for the main ensemble
 */
public record ReleasedData(String commit, Algorithm consensus, String folder) {
    public static final int PEERS = 3;

    /** The released versions, the oldest first. */
    private static final List<String> COMMITS = List.of("9b902d5", "5cbbbc4", "31d7d29");

    /** Of all released versions; what their programs rely on is recorded by these names too. */
    public static Stream<String> commits() {
        return COMMITS.stream();
    }

    public static Stream<ReleasedData> all() {
        return commits()
                .flatMap(commit ->
                        Stream.of(Algorithm.values()).map(consensus -> new ReleasedData(commit, consensus, "")));
    }

    /**
     * Ensembles whose members an operator changed, which were stopped in order. Their peers keep the addresses that they had,
     * so tests open these directories but do not run them.
     */
    static Stream<ReleasedData> withChangedMembers() {
        return all().filter(ReleasedData::hasAccessControl)
                .map(data -> new ReleasedData(data.commit, data.consensus, "/members"));
    }

    /** Whether the version has the features of semantics version 4, such as users and enforced ACLs. */
    public boolean hasAccessControl() {
        return COMMITS.indexOf(commit) >= COMMITS.indexOf("31d7d29");
    }

    /** Puts the directories {@code data-1} to {@code data-3} into that one. */
    public void unpack(Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(open("data.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    /** What that version said when that peer had started, as {@link StateText} has it. */
    public List<String> peer(int id) throws IOException {
        return lines("peer-" + id + ".txt");
    }

    /**
     * What it showed a client of all three; then the names of the next sequential znodes; and then, of versions that have
     * recipes, how it went on with what programs had left unfinished.
     */
    public List<String> ensemble() throws IOException {
        return lines("ensemble.txt");
    }

    private List<String> lines(String name) throws IOException {
        try (InputStream in = open(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    private InputStream open(String name) {
        String path = "/released/" + commit + "/" + consensus + folder + "/" + name;
        InputStream found = ReleasedData.class.getResourceAsStream(path);
        if (found == null) {
            throw new AssertionError("no resource " + path);
        }
        return found;
    }

    @Override
    public String toString() {
        return commit + " " + consensus + folder;
    }
}
