package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.membership.Boot;
import io.fluxkeeper.core.consensus.membership.BootHistory;
import io.fluxkeeper.core.consensus.membership.DisplacedConfig;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.LogOrigin;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes {@code peer.ensemble}, the text file with a peer's {@link PersistedMembership}. The file is replaced
 * atomically. Early releases ignore it. {@code core/docs/internals/formats.md} describes the format.
 */
public final class EnsembleFile {
    static final String NAME = "peer.ensemble";
    private static final String NEW_NAME = "peer.ensemble.new";
    private static final String SETTLED = "settled";
    private static final String BEGUN = "begun";
    private static final String STARTS = "starts";
    private static final String MET = "met";
    private static final String LOSS = "loss";
    private static final String WRITTEN = "written";
    private static final String SYNCED = "synced";
    private static final String SUPERSEDED = "superseded";
    private static final String DISPLACED = "displaced";
    private static final String DISPLACED_AT = "displaced-at";
    private static final String OVERRULED = "overruled";
    private static final String UNCERTAIN = "uncertain";
    private static final String REACHED = "reached";
    private static final String CRC = "crc";

    private EnsembleFile() {}

    /** The file is corrupt. */
    public static final class Damaged extends Exception {
        private static final long serialVersionUID = 1L;

        private Damaged(String why) {
            super(NAME + " is damaged (" + why + ")", null, false, false);
        }
    }

    /** Reads the stored membership state. Returns {@link PersistedMembership#NONE} if the file does not exist. */
    public static PersistedMembership read(FileSystemPort files) throws IOException, Damaged {
        if (!files.list().contains(NAME)) {
            return PersistedMembership.NONE;
        }
        try (FileSystemPort.OpenFile file = files.open(NAME)) {
            String text = new String(file.read(0, Math.toIntExact(file.size())), StandardCharsets.UTF_8);
            int end = text.lastIndexOf(CRC + " ");
            if (end < 0 || !text.substring(end).equals(crcLine(text.substring(0, end)))) {
                throw new Damaged("checksum mismatch");
            }
            return parse(text.substring(0, end).lines().toList());
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new Damaged(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Reads the stored membership state. Returns {@link PersistedMembership#NONE} if the file is missing or damaged.
     */
    public static PersistedMembership readIfIntact(FileSystemPort files) throws IOException {
        try {
            return read(files);
        } catch (Damaged unknown) {
            return PersistedMembership.NONE;
        }
    }

    /** Whether the peer has already served with {@code --accept-loss}; false if {@code peer.ensemble} is damaged. */
    public static boolean isLossAccepted(FileSystemPort files) throws IOException {
        return readIfIntact(files).lossAccepted();
    }

    /**
     * Whether the stored member list contains a voter other than this peer; false if {@code peer.ensemble} is damaged.
     * {@code --ensemble} is not consulted.
     */
    public static boolean listsOtherVoters(FileSystemPort files, PeerId self) throws IOException {
        return readIfIntact(files).listsVotersOtherThan(self);
    }

    /** Replaces the file atomically and durably. */
    public static void write(FileSystemPort files, PersistedMembership membership) throws IOException {
        String lines = text(membership);
        byte[] text = (lines + crcLine(lines)).getBytes(StandardCharsets.UTF_8);
        files.delete(NEW_NAME); // may be left over from a crash
        try (FileSystemPort.OpenFile file = files.create(NEW_NAME)) {
            file.write(0, ByteBuffer.allocateDirect(text.length).put(text).flip());
            file.force();
        }
        files.rename(NEW_NAME, NAME);
        files.syncDirectory();
    }

    private static String crcLine(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(lines.getBytes(StandardCharsets.UTF_8));
        return CRC + " " + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
    }

    private static String text(PersistedMembership membership) {
        StringBuilder text = new StringBuilder();
        JointConfig members = membership.members();
        if (members != null) {
            append(text, SETTLED, members.committed());
            members.proposed().forEach(set -> append(text, BEGUN, set));
        }
        BootHistory starts = membership.boots();
        text.append(STARTS).append(' ').append(starts.newest()).append(' ').append(starts.votesSince());
        starts.nonces().forEach(nonces -> text.append(' ').append(HexFormat.of().toHexDigits(nonces)));
        text.append('\n');
        membership
                .met()
                .forEach((peer, start) -> text.append(MET)
                        .append(' ')
                        .append(peer)
                        .append(' ')
                        .append(start.number())
                        .append(' ')
                        .append(HexFormat.of().toHexDigits(start.nonce()))
                        .append('\n'));
        if (membership.lossAccepted()) {
            text.append(LOSS).append(" accepted\n");
        }
        if (membership.hasMemberList()) {
            text.append(WRITTEN).append(" members\n");
        }
        VoterSet successor = membership.supersededBy();
        if (successor != null) {
            append(text, SUPERSEDED, successor);
        }
        DisplacedConfig displaced = membership.displaced();
        if (displaced != null) {
            append(text, DISPLACED, displaced.members().committed());
            displaced.members().proposed().forEach(set -> append(text, DISPLACED, set));
            text.append(DISPLACED_AT).append(' ').append(displaced.committed()).append('\n');
        }
        if (membership.logOrigin() != LogOrigin.CURRENT) {
            text.append(membership.logOrigin() == LogOrigin.OVERRULED ? OVERRULED : UNCERTAIN)
                    .append(" log\n");
        }
        membership
                .reachedAt()
                .forEach(hash -> text.append(REACHED)
                        .append(' ')
                        .append(HexFormat.of().toHexDigits(hash))
                        .append('\n'));
        if (membership.syncedBallot() != 0) {
            text.append(SYNCED).append(' ').append(membership.syncedBallot()).append('\n');
        }
        return text.toString();
    }

    private static void append(StringBuilder text, String keyword, VoterSet set) {
        text.append(keyword)
                .append(' ')
                .append(set.leadership())
                .append('.')
                .append(set.number())
                .append(' ')
                .append(String.join(
                        ",", set.peers().stream().map(PeerId::toString).toList()))
                .append('\n');
    }

    /** Parses the lines of the file. Unknown lines are ignored, because a later release may have added them. */
    private static PersistedMembership parse(List<String> lines) {
        VoterSet committed = null;
        List<VoterSet> proposed = new ArrayList<>();
        BootHistory starts = BootHistory.NONE;
        TreeMap<PeerId, Boot> met = new TreeMap<>();
        boolean lossAccepted = false;
        boolean written = false;
        long syncedBallot = 0;
        VoterSet successor = null;
        List<VoterSet> displaced = new ArrayList<>();
        Zxid displacedAt = Zxid.ZERO;
        LogOrigin logOrigin = LogOrigin.CURRENT;
        List<Integer> reachedAt = new ArrayList<>();
        for (String line : lines) {
            String[] fields = line.split(" ");
            switch (fields[0]) {
                case SETTLED -> committed = parseVoterSet(fields);
                case BEGUN -> proposed.add(parseVoterSet(fields));
                case STARTS -> starts = parseBootHistory(fields);
                case MET -> met.put(peer(fields[1]), new Boot(Long.parseLong(fields[2]), parseNonce(fields[3])));
                case LOSS -> lossAccepted = true;
                case WRITTEN -> written = true;
                case SUPERSEDED -> successor = parseVoterSet(fields);
                case SYNCED -> syncedBallot = Long.parseLong(fields[1]);
                case DISPLACED -> displaced.add(parseVoterSet(fields));
                case DISPLACED_AT -> displacedAt = Zxid.parse(fields[1]);
                case OVERRULED -> logOrigin = LogOrigin.OVERRULED;
                case UNCERTAIN -> logOrigin = LogOrigin.UNCERTAIN;
                case REACHED -> reachedAt.add(HexFormat.fromHexDigits(fields[1]));
                default -> {}
            }
        }
        return new PersistedMembership(
                members(committed, proposed),
                starts,
                met,
                lossAccepted,
                written,
                syncedBallot,
                successor,
                displaced(displaced, displacedAt),
                logOrigin,
                reachedAt);
    }

    private static @Nullable DisplacedConfig displaced(List<VoterSet> sets, Zxid committed) {
        return sets.isEmpty()
                ? null
                : new DisplacedConfig(new JointConfig(sets.get(0), sets.subList(1, sets.size())), committed);
    }

    private static @Nullable JointConfig members(@Nullable VoterSet committed, List<VoterSet> proposed) {
        return committed == null ? null : new JointConfig(committed, proposed);
    }

    private static VoterSet parseVoterSet(String[] fields) {
        int dot = fields[1].indexOf('.');
        SortedSet<PeerId> peers = new TreeSet<>();
        for (String id : fields[2].split(",")) {
            peers.add(peer(id));
        }
        return new VoterSet(
                Long.parseLong(fields[1].substring(0, dot)), Integer.parseInt(fields[1].substring(dot + 1)), peers);
    }

    private static BootHistory parseBootHistory(String[] fields) {
        Collection<Integer> nonces = new ArrayList<>();
        for (int i = 3; i < fields.length; i++) {
            nonces.add(parseNonce(fields[i]));
        }
        return new BootHistory(Long.parseLong(fields[1]), Long.parseLong(fields[2]), List.copyOf(nonces));
    }

    private static PeerId peer(String id) {
        return new PeerId(Integer.parseInt(id));
    }

    private static int parseNonce(String hex) {
        return HexFormat.fromHexDigits(hex);
    }
}
