package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.Revert;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.revert.RevertStep;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;

/**
 * Guards a revert to a point such as {@code 1:30}, which is both a time of day and one of an ensemble's first zxids. Scripts pass such
 * zxids to a young ensemble, whose past does not include that time. Elsewhere, a person who means the time would lose nearly all data.
 */
final class MistakenTime {
    /** The time may be meant in the morning or in the afternoon. */
    private static final int HALF_DAY_HOURS = 12;

    private MistakenTime() {}

    /**
     * Says how a doubtful point was read, and returns whether the revert must not be made.
     *
     * @param unasked whether the revert would be made without anybody having seen its preview
     */
    static boolean stops(
            BlockingClient service,
            Console console,
            ZnodePath path,
            @Nullable PastPoint to,
            Revert revert,
            boolean unasked)
            throws InterruptedException {
        Zxid zxid = to == null ? null : to.point().zxid();
        if (to == null || zxid == null || to.doubt() == null) {
            return false;
        }
        long losses = revert.steps().stream()
                .filter(step -> step.action() != RevertStep.Action.CREATE && step.action() != RevertStep.Action.KEEP)
                .count();
        PastReach reach = unasked && losses > 0 ? PastEntries.reachIfKnown(service, path) : null;
        if (reach == null || !includesTime(reach, zxid, ZonedDateTime.now(ZoneId.systemDefault()))) {
            console.printError("warning: " + to.doubt());
            return false;
        }
        console.printError("nothing was reverted: " + zxid
                + " can be a time of day or a zxid, and the zxid would delete or overwrite "
                + OutputFormat.znodes(losses) + "; give " + zxid + ":00 for the time, or "
                + PastPoint.argument(to.point()) + " for the zxid");
        return true;
    }

    /** Whether the past includes the time of day that looks like the zxid. */
    static boolean includesTime(PastReach reach, Zxid zxid, ZonedDateTime now) {
        ZonedDateTime time =
                now.with(LocalTime.of((int) zxid.epoch(), (int) zxid.counter())).plusHours(HALF_DAY_HOURS);
        while (time.isAfter(now)) {
            time = time.minusHours(HALF_DAY_HOURS);
        }
        return reach.timeMillis() <= time.toInstant().toEpochMilli();
    }
}
