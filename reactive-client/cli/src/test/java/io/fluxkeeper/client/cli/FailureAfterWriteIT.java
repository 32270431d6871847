package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FailureAfterWriteIT {
    @Test
    void aFailedReadAfterAChangeDoesNotDenyTheChange() {
        Zxid at = Zxid.of(4, 17);
        try (StubPeer peer = new StubPeer()) {
            peer.on(ClientRequest.ChangeSettings.class, change -> new ServerReply.SettingsChanged(at));
            peer.on(
                    ClientRequest.ListSettings.class,
                    list -> ServerReply.Refused.of(at, ErrorCode.NOT_SERVING, "no quorum; nothing was applied"));

            CliResult run =
                    CliResult.of("-c", peer.address(), "--timeout", "2s", "settings", "sessionTimeoutMillisMax=90000");

            assertThat(run.code()).isNotZero();
            assertThat(run.err()).contains("the command has made a change").doesNotContain("nothing was applied");
        }
    }
}
