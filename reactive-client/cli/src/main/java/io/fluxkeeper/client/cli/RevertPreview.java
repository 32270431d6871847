package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.Revert;
import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.core.revert.LeftOut;
import io.fluxkeeper.core.revert.RevertStep;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats the plan of a revert. */
record RevertPreview(
        ZnodePath path, Revert revert, @Nullable Deletion deletion) {
    private static final int STEPS_SHOWN = 20;

    /** Whether the revert does this to the subtree's root. */
    boolean doesToTop(RevertStep.Action action) {
        return revert.steps().stream()
                .anyMatch(step -> step.action() == action && step.path().equals(path));
    }

    List<String> lines(boolean all) {
        List<RevertStep> steps = revert.steps();
        List<String> lines = new ArrayList<>();
        lines.add(
                deletion != null
                        ? "Revert the deletion " + deletion + " in " + path + ":"
                        : "Revert " + path + " to " + PastPoint.describe(revert.at()) + ":");
        List<RevertStep> shown = all ? steps : mostImportant(steps);
        shown.forEach(step -> lines.add(line(step)));
        if (shown.size() < steps.size()) {
            long notes = withNotes(steps) - withNotes(shown);
            lines.add("  ... and " + (steps.size() - shown.size()) + " more"
                    + (notes == 0 ? "" : ", " + notes + " of them with notes") + "; --all lists them");
        }
        lines.add(counts().entrySet().stream()
                        .map(count -> count.getValue() + " to " + name(count.getKey()))
                        .collect(Collectors.joining(", "))
                + atomicity());
        if (revert.leftOutReasons().stream().anyMatch(LeftOut::needsOverwrite)) {
            lines.add("Pass --overwrite to replace the znodes that were created again.");
        }
        if (revert.leftOutReasons().stream().anyMatch(LeftOut::needsReopen)) {
            lines.add("Pass --reopen to restore the old ACLs exactly.");
        }
        return lines;
    }

    /** Prefers the steps with notes, because they are the ones whose result will differ from the past. */
    private static List<RevertStep> mostImportant(List<RevertStep> steps) {
        return Stream.concat(
                        steps.stream().filter(step -> step.note() != null),
                        steps.stream().filter(step -> step.note() == null))
                .limit(STEPS_SHOWN)
                .sorted(Comparator.comparing(RevertStep::path))
                .toList();
    }

    private static long withNotes(List<RevertStep> steps) {
        return steps.stream().filter(step -> step.note() != null).count();
    }

    private String atomicity() {
        return switch (revert.transactions()) {
            case 0 -> ".";
            case 1 -> ", in one atomic transaction.";
            default -> ", in " + revert.transactions() + " transactions. Other clients will see the states in between.";
        };
    }

    private static String line(RevertStep step) {
        String what = "";
        if (step.action() == RevertStep.Action.UPDATE) {
            what = step.data() && step.acl()
                    ? " (data, ACL)"
                    : step.data() ? " (data)" : step.acl() ? " (ACL)" : " (counter)";
        }
        return String.format(
                "  %-7s %s%s%s", name(step.action()), step.path(), what, step.note() == null ? "" : ": " + step.note());
    }

    private Map<RevertStep.Action, Integer> counts() {
        Map<RevertStep.Action, Integer> counts = new EnumMap<>(RevertStep.Action.class);
        revert.steps().forEach(step -> counts.merge(step.action(), 1, Integer::sum));
        return counts;
    }

    private static String name(RevertStep.Action action) {
        return action.name().toLowerCase(Locale.ROOT);
    }

    static JsonLine json(RevertStep step) {
        return new JsonLine()
                .put("type", "step")
                .put("path", step.path().value())
                .put("action", name(step.action()))
                .put("dataChanged", step.data())
                .put("aclChanged", step.acl())
                .put("note", step.note());
    }

    JsonLine json() {
        JsonLine line =
                new JsonLine().put("type", "preview").put("path", path.value()).put("to", PastPoint.text(revert.at()));
        Map<RevertStep.Action, Integer> counts = counts();
        for (RevertStep.Action action : RevertStep.Action.values()) {
            line.put(name(action), counts.getOrDefault(action, 0));
        }
        if (deletion != null) {
            line.put("deletion", deletion.toString());
        }
        if (!revert.leftOut().isEmpty()) {
            line.put("leftOut", revert.leftOut().stream().map(ZnodePath::value).toList());
        }
        return line.put("transactions", revert.transactions()).put("code", revert.code());
    }
}
