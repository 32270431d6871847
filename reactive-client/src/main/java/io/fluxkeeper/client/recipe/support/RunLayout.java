package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Set;
import java.util.regex.Pattern;

/** The znode layout of a run (one batch of {@code Tasks}). */
public record RunLayout(ZnodePath run) {
    public static final String PLAN = "plan";
    public static final String OVER = "over";
    public static final String PAGES = "pages";
    public static final String QUEUE = "queue-";

    /** The first element of a run's queue, whose work is to add the tasks. Its data is the number of the next task to add. */
    public static final String LOADER = "000-load";

    private static final String INPUTS = "inputs-";
    private static final String STATES = "states";
    private static final String RESULTS = "results";
    private static final String TASK = ElementName.prefix(RecipeOperation.Enqueue.USUAL_PRIORITY);
    private static final int TASK_DIGITS = 6;
    private static final Pattern TASK_NAME = Pattern.compile(TASK + "[0-9]{" + TASK_DIGITS + "}");

    /** Whether a child of the run's znode belongs to the run. */
    public static boolean isPart(String name) {
        return Set.of(PLAN, OVER, PAGES, STATES, RESULTS).contains(name)
                || name.startsWith(QUEUE)
                || name.startsWith(INPUTS);
    }

    public QueueLayout queue(Plan plan) {
        return QueueLayout.of(run.child(QUEUE + plan.id()));
    }

    /** The znode that exists once the page states have all outcomes of the queue. */
    public String over() {
        return run.child(OVER).value();
    }

    /** The name of a task's queue element. */
    public static String element(int task) {
        String number = Integer.toString(task);
        return TASK + "0".repeat(TASK_DIGITS - number.length()) + number;
    }

    /** Whether the name is that of a task's element, as opposed to the loader or a manually created znode. */
    public static boolean isTask(String element) {
        return TASK_NAME.matcher(element).lookingAt();
    }

    public static int taskOf(String element) {
        return Integer.parseInt(element, TASK.length(), TASK.length() + TASK_DIGITS, 10);
    }

    /**
     * The path of the znode that holds the {@link Plan}. Submitting a batch of tasks creates this znode last, so
     * workers ignore a batch until the znode exists.
     */
    public String plan() {
        return run.child(PLAN).value();
    }

    public String inputs(String submission, int page) {
        return inputs(submission) + "/" + page;
    }

    public String inputs(String submission) {
        return run.child(INPUTS + submission).value();
    }

    public String states() {
        return run.child(STATES).value();
    }

    public String state(int page) {
        return states() + "/" + page;
    }

    public String results() {
        return run.child(RESULTS).value();
    }

    public String result(int task) {
        return results() + "/" + task;
    }

    /** The partitions that a stored run has if workers of an earlier release have begun it without a queue. */
    public String pages() {
        return run.child(PAGES).value();
    }
}
