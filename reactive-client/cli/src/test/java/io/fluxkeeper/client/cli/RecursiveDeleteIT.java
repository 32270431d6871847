package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests {@code delete --recursive} against a peer that answers each transaction from a list. */
class RecursiveDeleteIT {
    private static final Zxid AT = Zxid.of(4, 17);
    private static final ServerReply MORE = new ServerReply.SubtreeDeleted(AT, 1_000, true);
    private static final ServerReply MISSING = ServerReply.Refused.at(AT, ErrorCode.NO_NODE, "/a", "/a does not exist");

    private static CliResult delete(ServerReply... answers) {
        Iterator<ServerReply> next = List.of(answers).iterator();
        try (StubPeer peer = new StubPeer()
                .on(
                        ClientRequest.GetPast.class,
                        request -> ServerReply.Refused.of(AT, ErrorCode.BAD_ARGUMENTS, "this peer does not tell"))
                .on(ClientRequest.DeleteSubtree.class, request -> next.next())) {
            return CliResult.of("-c", peer.address(), "delete", "--recursive", "/a");
        }
    }

    @Test
    void largeSubtreeIsDeletedInSeveralTransactions() {
        assertThat(delete(MORE, new ServerReply.SubtreeDeleted(AT, 1, false)))
                .isEqualTo(new CliResult(0, "1001 znodes deleted\n", ""));
    }

    @Test
    void anotherClientMayDeleteTheRest() {
        assertThat(delete(MORE, MORE, MISSING)).isEqualTo(new CliResult(0, "2000 znodes deleted\n", ""));
    }

    @Test
    void errorMidwayReportsHowManyZnodesWereDeleted() {
        CliResult run = delete(MORE, ServerReply.Refused.of(AT, ErrorCode.SYSTEM_ERROR, "broken"));

        assertThat(run.code()).isEqualTo(Cli.REFUSED);
        assertThat(run.err()).startsWith("fluxkeeper: stopped after deleting 1000 znodes\n");
    }

    @Test
    void deletingAMissingZnodeFails() {
        assertThat(delete(MISSING)).isEqualTo(new CliResult(1, "", "fluxkeeper: NO_NODE: /a does not exist\n"));
    }
}
