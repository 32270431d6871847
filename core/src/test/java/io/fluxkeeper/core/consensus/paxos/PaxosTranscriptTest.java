package io.fluxkeeper.core.consensus.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.DurableRecord.Accepted;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.transcript.Transcript;
import io.fluxkeeper.core.consensus.transcript.TranscriptAdapter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the transcripts in {@code src/test/resources/transcripts/paxos}, which show Multi-Paxos case by case. */
class PaxosTranscriptTest {
    private static final long ENSEMBLE = 77;

    @TestFactory
    Stream<DynamicTest> transcripts() throws IOException {
        return Transcript.testsIn("paxos", new PaxosStage());
    }

    /** Peer 1 has the shortest timeout, so it leads first; each further peer waits one tick longer. */
    private record Waits(int ticks) implements RandomGenerator {
        @Override
        public int nextInt(int bound) {
            return Math.min(ticks, bound - 1);
        }

        @Override
        public long nextLong() {
            return ticks;
        }
    }

    /**
     * The transcript options and commands of Multi-Paxos.
     *
     * <pre>
     *  ensemble 3 history=0        checkpointed entries are not retained for followers
     *  ensemble 3 message=1        one value per message
     *  disk 2 3.3 0:1=a 0:2=y@3.3  initial disk of peer 2: promised 3.3, decided a, accepted y in ballot 3.3
     * </pre>
     *
     * <p>A slot is followed by its value, and then by the ballot.
     */
    private static final class PaxosStage implements TranscriptAdapter {
        @Override
        public BroadcastCluster ensemble(int peers, Map<String, String> options) {
            int kept = Integer.parseInt(options.getOrDefault("history", "1000"));
            int message = Integer.parseInt(options.getOrDefault("message", "4096"));
            PaxosLimits limits = new PaxosLimits(4_096, message, 1 << 20, kept, 1 << 20, 1 << 20, 1_000, 1 << 20);
            return new PaxosCluster(peers, PaxosCluster.TIMING, limits, id -> new Waits(id.value() - 1));
        }

        @Override
        public boolean command(BroadcastCluster cluster, String name, String[] words) {
            if (!name.equals("disk")) {
                return false;
            }
            BroadcastHost host = cluster.host(Integer.parseInt(words[1]));
            List<ReplicatedEntry> decided = new ArrayList<>();
            List<Accepted> votes = new ArrayList<>();
            for (String word : List.of(words).subList(3, words.length)) {
                String[] parts = word.split("[=@]");
                byte[] value = BroadcastCluster.bytes(parts[1]);
                if (parts.length == 3) {
                    votes.add(new Accepted(ballot(parts[2]).number(), slot(parts[0]), value));
                } else {
                    ReplicatedEntry last = decided.isEmpty() ? null : decided.get(decided.size() - 1);
                    decided.add(ReplicatedEntry.after(
                            last == null ? Zxid.ZERO : last.zxid(),
                            last == null ? ChainHash.EMPTY : last.chain(),
                            slot(parts[0]),
                            value));
                }
            }
            host.disk().found(ENSEMBLE);
            host.disk().hold(ballot(words[2]).number(), decided, votes);
            assertThat(host.isUp()).as("a disk is made before the start").isFalse();
            return true;
        }

        private static Zxid slot(String text) {
            String[] parts = text.split(":");
            return Zxid.of(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        }

        private static Ballot ballot(String text) {
            String[] parts = text.split("\\.");
            return Ballot.of(Long.parseLong(parts[0]), new PeerId(Integer.parseInt(parts[1])));
        }

        @Override
        public @Nullable String text(Object value) {
            if (value instanceof DurableRecord.Promised promised) {
                return "Promised " + new Ballot(promised.ballot());
            } else if (value instanceof Accepted vote) {
                return vote.slot() + "=" + words(vote.payload()) + "@" + new Ballot(vote.ballot());
            } else if (value instanceof ReplicatedEntry entry) {
                return entry.zxid() + "=" + words(entry.payload());
            } else if (value instanceof PaxosMessage.Accept accept) {
                return "Accept session=" + accept.session() + " after=" + accept.after() + " values="
                        + accept.payloads().stream().map(PaxosStage::words).collect(Collectors.joining(" ", "[", "]"));
            }
            return null;
        }

        private static String words(byte[] payload) {
            return payload.length == 0 ? "no-op" : new String(payload, StandardCharsets.UTF_8);
        }
    }
}
