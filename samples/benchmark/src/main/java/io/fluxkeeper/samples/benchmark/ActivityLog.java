package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Derives one server's background work from samples of its counters. Thread-safe. */
final class ActivityLog {
    /** @param missedSamples how often the server did not answer */
    record Summary(List<Activity> activities, int passesBegun, int passesEnded, int missedSamples) {}

    private final int server;
    private final List<Activity> activities = new ArrayList<>();
    private ServerProbe.Counters last = ServerProbe.Counters.ZERO;
    private long lastMillis;
    private boolean scrubbing;
    private long scrubbedMillis;
    private int passesBegun;
    private int passesEnded;
    private int missedSamples;

    ActivityLog(int server, long startMillis) {
        this.server = server;
        lastMillis = startMillis;
        scrubbedMillis = startMillis;
    }

    synchronized void sample(ServerProbe probe) {
        try {
            add(probe.counters(), System.currentTimeMillis());
        } catch (IOException unanswered) {
            missedSamples++;
        }
    }

    synchronized void add(ServerProbe.Counters now, long millis) {
        if (scrubbing || now.scrubSteps() > last.scrubSteps()) {
            int ended = (int) (now.scrubPasses() - last.scrubPasses());
            passesBegun += Math.max(1, ended) - (scrubbing ? 1 : 0);
            passesEnded += ended;
            scrubbing = ended == 0;
            scrubbedMillis = millis;
            activities.add(new Activity(Activity.Kind.SCRUBBER, server, lastMillis, millis, 1));
        }
        double share = now.snapshotBytes() > last.snapshotBytes()
                ? 1
                : (now.checkpointSeconds() - last.checkpointSeconds()) * 1_000 / Math.max(1, millis - lastMillis);
        if (share > 0) {
            activities.add(new Activity(Activity.Kind.CHECKPOINT, server, lastMillis, millis, Math.min(1, share)));
        }
        last = now;
        lastMillis = millis;
    }

    /** When the scrubber's next pass is due, in milliseconds since 1970; 0 during a pass. */
    synchronized long nextPassMillis(Duration interval) {
        return scrubbing ? 0 : scrubbedMillis + interval.toMillis();
    }

    /** Returns what has happened since the last call. */
    synchronized Summary drain() {
        Summary summary = new Summary(List.copyOf(activities), passesBegun, passesEnded, missedSamples);
        activities.clear();
        passesBegun = 0;
        passesEnded = 0;
        missedSamples = 0;
        return summary;
    }
}
