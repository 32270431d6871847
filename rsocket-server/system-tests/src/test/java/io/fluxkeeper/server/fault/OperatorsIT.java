package io.fluxkeeper.server.fault;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The fastest operator scenarios in the style of {@link OperatorWays}, run in every build. */
@Tag("slow")
class OperatorsIT {
    @TempDir
    private Path directory;

    @Test
    void aPeerMovesToAnotherAddress() {
        try (Machines machines = new Machines(directory, ProcessEnsemble.CONSENSUS, 4)) {
            AcknowledgedWrites owed = OperatorWays.three(machines);
            machines.stop(2);
            machines.get(2).copyData(machines.get(4).data());

            List<String> commands = machines.expand(ManualCommands.NEW_ADDRESS);
            machines.typeLine(commands.get(0)); // it serves once the leader knows its address
            commands.subList(1, 3).forEach(command -> machines.typeLine(command).awaitServing());
            machines.awaitServing(4);

            machines.stop(1);
            owed.mustWrite("moved", 20, 3, 4);
            owed.check();
        }
    }
}
