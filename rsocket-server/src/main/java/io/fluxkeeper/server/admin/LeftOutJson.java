package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.revert.LeftOut;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A path that a revert leaves out, in a preview or a result.
 *
 * @param restoredBy the parameters of {@code /revert} that restore it together; empty if there are none
 */
record LeftOutJson(String path, String reason, List<String> restoredBy) {
    static List<LeftOutJson> first(Collection<LeftOut> all, long limit) {
        return all.stream()
                .limit(limit)
                .map(left -> new LeftOutJson(left.path().value(), left.reason(), parametersFor(List.of(left))))
                .toList();
    }

    static List<String> parametersFor(Collection<LeftOut> all) {
        List<String> parameters = new ArrayList<>();
        if (all.stream().anyMatch(LeftOut::needsOverwrite)) {
            parameters.add("overwrite");
        }
        if (all.stream().anyMatch(LeftOut::needsReopen)) {
            parameters.add("reopen");
        }
        return parameters;
    }
}
