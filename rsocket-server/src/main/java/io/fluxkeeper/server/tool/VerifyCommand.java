package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.scrub.DirectoryCheck;
import io.fluxkeeper.core.store.MvStateStores;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code fluxkeeper server verify DIR}: verifies every checksum in a stopped peer's data directory. Read-only. */
@Command(
        name = "fluxkeeper server verify",
        sortOptions = false,
        usageHelpWidth = 120,
        description = {
            "Checks the journal, the state and the large values in the data directory of a stopped peer, or in a copy.",
            "Does not modify any file. Exits with code 1 if it finds damage.",
            ""
        })
final class VerifyCommand extends StoppedPeerTool {
    static final String NAME = "verify";

    @Override
    void run(FileSystemPort files, PeerId peer, TerminalOutput out) throws IOException {
        List<DirectoryCheck.Result> results = DirectoryCheck.run(files, new MvStateStores(files, peer), peer);
        results.forEach(result ->
                out.println(result.part() + ": " + (result.intact() ? "ok" : "DAMAGED") + ": " + result.detail()));
        if (!results.stream().allMatch(DirectoryCheck.Result::intact)) {
            throw new IOException("The data of peer " + peer
                    + " is damaged. Start the peer while the other peers are running: it repairs itself, or"
                    + " logs what to do."
                    + " In a single-peer ensemble there is no other copy, so the peer reports at startup what"
                    + " can be recovered");
        }
    }
}
