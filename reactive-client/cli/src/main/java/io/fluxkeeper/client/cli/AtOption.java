package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that makes a command read the past instead of the present. */
final class AtOption {
    @Option(
            names = "--at",
            order = 6,
            paramLabel = PastPoint.LABEL,
            converter = PastPointConverter.class,
            description = "Read the znodes as they were at this point: " + PastPoint.FORMS + ".")
    private @Nullable PastPoint at;

    /** Returns null if the option was not given. */
    @Nullable PointInTime point() {
        return at == null ? null : at.point();
    }

    /** Returns null if the option was not given. */
    @Nullable PastTree of(FluxkeeperClient client) {
        return at == null ? null : client.asOf(at.point());
    }

    /** Reads one znode without its data. Returns null if the option was not given. */
    @Nullable PastZnode read(BlockingClient service, ZnodePath path) throws InterruptedException {
        return at == null
                ? null
                : service.await(service.forReads()
                        .asOf(at.point())
                        .entries(path.value(), 0, false)
                        .single()
                        .map(PastEntries::znode));
    }
}
