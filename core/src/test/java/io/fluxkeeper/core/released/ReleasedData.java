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
 * The data directories of three peers, written by a released version. Their journals are trimmed; one peer was shut
 * down cleanly and two were killed.
 *
 * @param commit the commit of the version that wrote them
 * @param folder the subfolder of the algorithm's folder; empty for the main ensemble
 */
public record ReleasedData(String commit, Algorithm consensus, String folder) {
    public static final int PEERS = 3;

    /** The released versions, oldest first. */
    private static final List<String> COMMITS =
            List.of("9b902d5", "5cbbbc4", "31d7d29", "b5a95ff2", "eeaf1c72", "7aff75e6", "c047637f");

    /** The commits of all released versions, which also name the records of their public interfaces. */
    public static Stream<String> commits() {
        return COMMITS.stream();
    }

    /** The commits of that release and all later ones. */
    public static Stream<String> commitsSince(String first) {
        return COMMITS.subList(COMMITS.indexOf(first), COMMITS.size()).stream();
    }

    public static Stream<ReleasedData> all() {
        return commits()
                .flatMap(commit ->
                        Stream.of(Algorithm.values()).map(consensus -> new ReleasedData(commit, consensus, "")));
    }

    /**
     * Ensembles that had a membership change and were shut down cleanly. Their peers keep their original addresses, so
     * tests open these directories but do not run them.
     */
    static Stream<ReleasedData> withChangedMembers() {
        return all().filter(ReleasedData::hasAccessControl)
                .map(data -> new ReleasedData(data.commit, data.consensus, "/members"));
    }

    /** Ensembles of 0.2 with znodes at the reserved pathsand an ignored quota; see {@code write-unraised}. */
    public static Stream<ReleasedData> withReservedZnodes() {
        return Stream.of(Algorithm.values()).map(consensus -> new ReleasedData("5cbbbc4", consensus, "/unraised"));
    }

    /** Ensembles of 0.7.0 that two founders have left at semantics version 1, with an ignored ACL. Peer 3 has no data. */
    public static Stream<ReleasedData> withTwoFounders() {
        return Stream.of(Algorithm.values()).map(consensus -> new ReleasedData("c047637f", consensus, "/unraised"));
    }

    /** Whether the version has the features of semantics version 4, such as users and enforced ACLs. */
    public boolean hasAccessControl() {
        return COMMITS.indexOf(commit) >= COMMITS.indexOf("31d7d29");
    }

    /** Unpacks {@code data-1} to {@code data-3} into that directory. */
    public void unpack(Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(open("data.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }

    /** The state that the released version reported after starting that peer, in the format of {@link StateText}. */
    public List<String> peer(int id) throws IOException {
        return lines("peer-" + id + ".txt");
    }

    /**
     * The released version's output for the whole ensemble: the tree that a client saw, the next sequential names and,
     * for versions with recipes, how unfinished recipe work continued.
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
