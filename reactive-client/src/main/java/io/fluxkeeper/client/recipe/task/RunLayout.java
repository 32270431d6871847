package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.core.znode.ZnodePath;

/** The znode layout of a run (one batch of {@link Tasks}). */
record RunLayout(ZnodePath run) {
    static final String PLAN = "plan";

    /**
     * The path of the znode that holds the {@link Plan}. Submitting a batch of tasks creates this znode last, so
     * workers ignore a batch until the znode exists.
     */
    String plan() {
        return run.child(PLAN).value();
    }

    String inputs(String submission, int page) {
        return inputs(submission) + "/" + page;
    }

    String inputs(String submission) {
        return run.child("inputs-" + submission).value();
    }

    String states() {
        return run.child("states").value();
    }

    String state(int page) {
        return states() + "/" + page;
    }

    String results() {
        return run.child("results").value();
    }

    String result(int task) {
        return results() + "/" + task;
    }

    String workers() {
        return run.child("pages").value();
    }
}
