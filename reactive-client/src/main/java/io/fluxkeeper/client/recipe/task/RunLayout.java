package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodePath;

/** The znode layout of a run (one batch of {@link Tasks}). */
record RunLayout(ZnodePath run) {
    static final String PLAN = "plan";
    static final String OVER = "over";
    static final String PAGES = "pages";
    static final String QUEUE = "queue-";

    /** The first element of a run's queue, whose work is to add the tasks. Its data is the number of the next task to add. */
    static final String LOADER = "000-load";

    private static final String TASK = ElementName.prefix(RecipeOperation.Enqueue.USUAL_PRIORITY);
    private static final int TASK_DIGITS = 6;

    QueueLayout queue(Plan plan) {
        return QueueLayout.of(run.child(QUEUE + plan.id()));
    }

    /** The znode that exists once the page states have all outcomes of the queue. */
    String over() {
        return run.child(OVER).value();
    }

    /** The name of a task's queue element. */
    static String element(int task) {
        String number = Integer.toString(task);
        return TASK + "0".repeat(TASK_DIGITS - number.length()) + number;
    }

    static int taskOf(String element) {
        return Integer.parseInt(element, TASK.length(), TASK.length() + TASK_DIGITS, 10);
    }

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

    /** The partitions with which workers of older releases divide the pages. */
    String pages() {
        return run.child(PAGES).value();
    }

    ZnodePath olderWorkers() {
        return run.child(PAGES).child("workers");
    }
}
