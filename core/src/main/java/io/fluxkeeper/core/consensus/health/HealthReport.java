package io.fluxkeeper.core.consensus.health;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.PeerMessage;

/**
 * Reports that the sender is degraded or has recovered. A peer counts as healthy until it sends a report on the link.
 *
 * @param slow whether the sender would be a slow leader
 * @param diskFull whether the sender's disk has no room for any proposal
 */
public record HealthReport(boolean slow, boolean diskFull) implements PeerMessage {

    static final HealthReport HEALTHY = new HealthReport(false, false);

    @Override
    public Lane lane() {
        return Lane.LIVE;
    }

    /** Writes the report without its leading type tag. */
    public void writeTo(BinaryWriter out) {
        out.writeBoolean(slow).writeBoolean(diskFull);
    }

    /** Reads what {@link #writeTo} wrote. */
    public static HealthReport readFrom(BinaryReader in) {
        return new HealthReport(in.readBoolean(), in.readBoolean());
    }
}
