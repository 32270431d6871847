package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.journal.DamagedJournal;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalScan;
import io.fluxkeeper.core.journal.TestJournal;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.VersionedStateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Starts peers on directories with each kind of damage and with each pair of kinds, and compares the outcomes with the
 * recorded ones. After an intended change, run it with {@code -Dtranscripts.rewrite=true}.
 */
@Tag("slow")
class RecoveryOutcomesTest {
    private static final Path RECORDED = Path.of("src/test/resources/transcripts/recovery.txt");
    private static final String STATE = "state-0000000000000000.mv";

    private interface Fault {
        void inject(Directory directory) throws IOException;
    }

    private static final Map<String, Fault> FAULTS = new TreeMap<>(Map.ofEntries(
            fault("first segment damaged", at -> at.files.zero(at.segments().get(0), 0, 64)),
            fault(
                    "last segment cut",
                    at -> at.files.cut(at.segments().get(at.segments().size() - 1), 10)),
            fault("marker damaged", at -> at.zero("journal.state")),
            fault("marker missing", at -> at.files.delete("journal.state")),
            fault("members damaged", at -> at.files.zero("peer.ensemble", 0, 16)),
            fault("segments missing", Directory::deleteSegments),
            fault("state distrusted", at -> at.files.create("state.distrusted").close()),
            fault("state of another history", Directory::changeChain),
            fault("state rolled back", at -> at.states.loseNewestVersion(STATE)),
            fault(
                    "state row damaged",
                    at -> at.states.flipBit(STATE, StateTable.SETTINGS, StateTable.SETTINGS.storedKey("sessionsMax"))),
            fault(
                    "state unreadable",
                    at -> at.states.damage(STATE, VersionedStateFiles.Damage.UNREADABLE, new SplittableRandom(1))),
            fault("state, missing", at -> at.states.deleteAllBut("none"))));

    private static Map.Entry<String, Fault> fault(String name, Fault fault) {
        return Map.entry(name, fault);
    }

    private static final class Directory {
        final FaultyFiles files = new FaultyFiles();
        final VersionedStateFiles states = new VersionedStateFiles();
        private final Algorithm algorithm;
        private final int peers;

        Directory(Algorithm algorithm, int peers, boolean trimmed) throws IOException {
            this.algorithm = algorithm;
            this.peers = peers;
            try (StartedPeer peer = start(false)) {
                peer.found();
                peer.append(
                        algorithm == Algorithm.ZAB ? new DurableRecord.Epochs(1, 1) : new DurableRecord.Promised(1));
                peer.openSessions(66);
                peer.commitState(Zxid.of(1, 20));
                peer.commitState(Zxid.of(1, 64));
                if (trimmed) {
                    peer.recovered.journal().trim(Zxid.of(1, 64));
                }
            }
        }

        List<String> segments() throws IOException {
            return JournalScan.segments(files);
        }

        void zero(String name) throws IOException {
            try (var file = files.open(name)) {
                files.zero(name, 0, (int) file.size());
            }
        }

        void deleteSegments() throws IOException {
            for (String segment : segments()) {
                files.delete(segment);
            }
        }

        void changeChain() throws IOException {
            try (var store = states.open(STATE)) {
                store.stage(
                        new StateDelta(store.meta().applied(), 666, store.meta().digest(), List.of()));
                store.commit();
            }
        }

        StartedPeer start(boolean acceptLoss) throws IOException {
            TreeSet<PeerId> members = IntStream.rangeClosed(1, peers)
                    .mapToObj(PeerId::new)
                    .collect(Collectors.toCollection(TreeSet::new));
            return new StartedPeer(
                    files,
                    states,
                    new PeerRecovery.Options(
                            members.first(),
                            algorithm,
                            EnsembleSettings.DEFAULT,
                            members,
                            acceptLoss,
                            TestJournal.SMALL,
                            SemanticsVersion.known(),
                            7));
        }

        String outcomeOfStart(boolean acceptLoss) throws IOException {
            try (StartedPeer peer = start(acceptLoss)) {
                return "%s state %s log %s files %s%s%s%s. %s"
                        .formatted(
                                peer.log().membership(),
                                peer.recovered.state().applied(),
                                peer.log().last(),
                                states.names(),
                                states.hasDamaged() ? " +damaged" : "",
                                states.exists("kept-" + STATE) ? " +kept" : "",
                                new DamagedJournal(files).membership() == null ? "" : " +journal copy",
                                peer.log().note());
            } catch (DataDirectoryException refused) {
                return "refused. " + refused.getMessage();
            }
        }
    }

    @Test
    void eachDamageLeadsToItsRecordedOutcome() throws IOException {
        List<String> names = List.copyOf(FAULTS.keySet());
        List<String> lines = new ArrayList<>();
        for (String name : names) {
            lines.add(name);
            outcomes(List.of(name), List.of(Algorithm.ZAB)).forEach(line -> lines.add("  " + line));
        }
        lines.add("Checksums of the outcomes under both algorithms");
        for (int i = 0; i < names.size(); i++) {
            for (String second : names.subList(i, names.size())) {
                List<String> faults = second.equals(names.get(i)) ? List.of(second) : List.of(names.get(i), second);
                CRC32 checksum = new CRC32();
                outcomes(faults, List.of(Algorithm.values()))
                        .forEach(line -> checksum.update(line.getBytes(StandardCharsets.UTF_8)));
                lines.add("  %08x %s".formatted(checksum.getValue(), String.join(" + ", faults)));
            }
        }
        if (Boolean.getBoolean("transcripts.rewrite")) {
            Files.write(RECORDED, lines);
        }

        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(RECORDED));
    }

    /** Starts each directory twice, because the first start may leave a finding for the second. */
    private static List<String> outcomes(List<String> faults, List<Algorithm> algorithms) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Algorithm algorithm : algorithms) {
            for (int peers : List.of(1, 3)) {
                for (boolean trimmed : List.of(false, true)) {
                    for (boolean acceptFirst : List.of(false, true)) {
                        Directory directory = new Directory(algorithm, peers, trimmed);
                        inject(faults, directory);
                        lines.add("%d peers, %s journal%s: %s"
                                .formatted(
                                        peers,
                                        trimmed ? "trimmed" : "whole",
                                        acceptFirst ? ", --accept-loss" : "",
                                        directory.outcomeOfStart(acceptFirst)));
                        lines.add("  then%s: %s"
                                .formatted(
                                        acceptFirst ? "" : " --accept-loss", directory.outcomeOfStart(!acceptFirst)));
                    }
                }
            }
        }
        return lines;
    }

    /** The names are sorted so that a file is damaged before it is deleted, and changed before it is damaged. */
    private static void inject(List<String> faults, Directory directory) throws IOException {
        for (String name : faults) {
            FAULTS.get(name).inject(directory);
        }
    }
}
