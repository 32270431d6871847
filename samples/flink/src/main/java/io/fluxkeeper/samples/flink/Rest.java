package io.fluxkeeper.samples.flink;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.samples.systems.JsonServers;
import java.io.IOException;
import java.util.List;

/** Queries Flink's REST API for the state of the sample's job. */
final class Rest {
    private final JsonServers flink;

    /** @param addresses the addresses of all JobManagers; any live one can respond */
    Rest(List<String> addresses) {
        flink = new JsonServers(addresses);
    }

    /**
     * The job's status.
     *
     * @param checkpoints the number of completed checkpoints that the current JobManager knows of
     * @param restored how often the current JobManager has restored the job from a checkpoint
     */
    record Job(String state, int checkpoints, int restored) {}

    /**
     * Fetches the job's status.
     *
     * @throws IOException if no JobManager can respond, for example during failover
     */
    Job job() throws IOException, InterruptedException {
        JsonNode job = flink.get("/jobs/overview").path("jobs").path(0);
        if (job.isMissingNode()) {
            throw new IOException("Flink's REST API lists no job");
        }
        JsonNode counts =
                flink.get("/jobs/" + job.path("jid").asText() + "/checkpoints").path("counts");
        return new Job(
                job.path("state").asText(),
                counts.path("completed").asInt(),
                counts.path("restored").asInt());
    }
}
