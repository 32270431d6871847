package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import org.junit.jupiter.api.Test;

/** Tests {@code status} as a health check: it queries one peer and reports through the exit code. */
class StatusCommandIT {
    @Test
    void statusFailsWhenThePeerIsNotServing() {
        try (StubPeer peer = new StubPeer()) {
            assertThat(CliResult.of("-c", peer.address(), "status").code()).isZero();
            peer.on(
                    ClientRequest.EnsembleStatus.class,
                    request -> new ServerReply.Status(
                            Zxid.ZERO, new PeerId(1), "LOOKING", 0, null, false, Zxid.ZERO, 0, 0, 0, 4, "0.1", null));
            CliResult run = CliResult.of("-c", peer.address(), "status");
            assertThat(run.lines().get(1)).contains("LOOKING", "not serving");
            assertThat(run.code()).isEqualTo(Cli.NOT_REACHABLE);
        }
    }

    @Test
    void statusWarnsOfAddressesThatLeadToDifferentEnsembles() {
        try (StubPeer one = new StubPeer().inEnsemble("a1");
                StubPeer other = new StubPeer().inEnsemble("b2")) {
            CliResult run = CliResult.of("-c", one.address() + "," + other.address(), "status");

            assertThat(run.err()).contains("different ensembles", "a1=[" + one.address(), "b2=[" + other.address());
            assertThat(run.code()).isZero();
        }
    }
}
