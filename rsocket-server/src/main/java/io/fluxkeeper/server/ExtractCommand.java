package io.fluxkeeper.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.migration.Tool;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code fluxkeeper server extract FILE PATH}: one subtree of a backup, in the form that {@code fluxkeeper import} reads. */
@Command(
        name = "fluxkeeper server extract",
        usageHelpWidth = 120,
        description = {
            "Prints a znode of a backup and everything below it, with their ACLs, for `fluxkeeper import`.",
            "Ephemeral znodes and /zookeeper are left out.",
            ""
        })
final class ExtractCommand extends Tool {
    static final String NAME = "extract";

    private static final ZnodePath OF_THE_SERVICE = ZnodePath.of("/zookeeper");
    private static final ObjectMapper JSON = new ObjectMapper();

    @Parameters(index = "0", paramLabel = "FILE", description = "The backup.")
    private Path file = Path.of("");

    @Parameters(index = "1", paramLabel = "PATH", description = "The top of the subtree.")
    private String top = "/";

    private boolean found;

    @Override
    public void run(PrintStream out) throws IOException {
        ZnodePath subtree = ZnodePath.of(top);
        BackupFile backup = new BackupFile(file);
        backup.check(); // whoever reads the output must not get half a subtree
        backup.read(chunk -> {
            if (chunk.table() == StateTable.ZNODES) {
                print(chunk, subtree, out);
            }
        });
        if (!found) {
            throw new IOException(file + " has nothing to extract at " + top);
        }
    }

    private void print(StateChunk chunk, ZnodePath subtree, PrintStream out) throws IOException {
        for (int row = 0; row < chunk.keys().size(); row++) {
            ZnodePath path = ZnodePath.of(StateTable.ZNODES.keyOf(chunk.keys().get(row)));
            if (subtree.contains(path) && !OF_THE_SERVICE.contains(path)) {
                Znode znode = Znode.decode(chunk.values().get(row));
                if (!znode.isEphemeral()) {
                    out.writeBytes((line(path, znode) + "\n").getBytes(UTF_8));
                    found = true;
                }
            }
        }
        if (out.checkError()) {
            throw new IOException("the output is incomplete: its disk is full, or its reader has gone");
        }
    }

    private static ObjectNode line(ZnodePath path, Znode znode) {
        ObjectNode line = JSON.createObjectNode().put("path", path.value());
        byte[] data = znode.data();
        if (data == null) {
            line.putNull("data");
        } else if (isText(data)) {
            line.put("data", new String(data, UTF_8));
        } else {
            line.put("dataBase64", data);
        }
        List<Acl> acl = znode.acl();
        return acl == null ? line : line.put("acl", acl.stream().map(Acl::text).collect(Collectors.joining(",")));
    }

    private static boolean isText(byte[] data) {
        String text = new String(data, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), data)
                && text.chars().noneMatch(c -> Character.isISOControl(c) && "\n\r\t".indexOf(c) < 0);
    }
}
