package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.server.takeover.Check.Result;
import io.fluxkeeper.server.takeover.Check.Topic;
import io.fluxkeeper.server.tool.Tools;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest outcome of each readiness check on this peer. */
final class Checklist {
    private static final Logger LOG = LoggerFactory.getLogger(Checklist.class);

    @FunctionalInterface
    interface Step {
        /** Returns the detail of a passed check, and throws that of a failed one. */
        String run() throws IOException, InterruptedException;
    }

    private final Map<Topic, Check> latest = new EnumMap<>(Topic.class);

    void run(Topic topic, Step step) throws IOException, InterruptedException {
        try {
            put(new Check(topic, Result.PASS, step.run()));
        } catch (IOException failure) {
            put(new Check(topic, Result.FAIL, Tools.describe(failure)));
            throw failure;
        }
    }

    void put(Check check) {
        latest.put(check.topic(), check);
    }

    /** Like {@link #put}, and logs a problem when it first appears. */
    void putAndLog(Check check) {
        Check before = latest.put(check.topic(), check);
        if (check.result() != Result.PASS && (before == null || before.result() != check.result())) {
            LOG.warn("Take-over: {}: {}", Check.label(check.topic()), TerminalOutput.escape(check.detail()));
        }
    }

    /** Returns one entry for each topic. */
    List<Check> all() {
        return Stream.of(Topic.values())
                .map(topic -> latest.getOrDefault(
                        topic, new Check(topic, Result.UNKNOWN, "not checked, because another check has failed")))
                .toList();
    }

    /** The topics whose check was attempted, and has that result. */
    List<String> topicsWith(Result result) {
        return latest.values().stream()
                .filter(check -> check.result() == result)
                .map(check -> Check.label(check.topic()))
                .toList();
    }
}
