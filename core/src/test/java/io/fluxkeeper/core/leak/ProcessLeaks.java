package io.fluxkeeper.core.leak;

import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Set;

/** Finds the child processes that a test class leaves running, however it has started them. */
public final class ProcessLeaks extends LeakCheck<ProcessHandle> {
    @Override
    protected Set<ProcessHandle> open() {
        return ProcessHandle.current().children().collect(toSet());
    }

    @Override
    protected String describe(ProcessHandle process) {
        return "process " + process.pid() + ": " + process.info().commandLine().orElse("its command is unknown");
    }

    @Override
    protected void close(ProcessHandle process) {
        List<ProcessHandle> descendants = process.descendants().toList(); // unknown once their parent is gone
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }
}
