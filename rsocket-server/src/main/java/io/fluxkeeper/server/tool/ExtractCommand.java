package io.fluxkeeper.server.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.file.OwnerOnly;
import io.fluxkeeper.server.migration.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code fluxkeeper server extract FILE PATH}: prints a subtree of a backup for {@code fluxkeeper import}. */
@Command(
        name = "fluxkeeper server extract",
        usageHelpWidth = 120,
        description = {
            "Prints a znode of a backup and everything below it, with their ACLs, for `fluxkeeper import`.",
            "Ephemeral znodes and /zookeeper are skipped.",
            ""
        })
final class ExtractCommand extends Tool {
    static final String NAME = "extract";

    private static final ZnodePath RESERVED = ZnodePath.of("/zookeeper");
    private static final ObjectMapper JSON = new ObjectMapper();

    @Parameters(index = "0", paramLabel = "FILE", description = "The backup file to read.")
    private Path file = Path.of("");

    @Parameters(index = "1", paramLabel = "PATH", description = "The root of the subtree.")
    private String top = "/";

    private boolean found;
    private boolean anyClosed;

    @Override
    public void run(TerminalOutput out) throws IOException {
        ZnodePath subtree = ZnodePath.of(top);
        BackupFile backup = new BackupFile(file);
        try (BackupBlobs values = new BackupBlobs()) {
            backup.read(
                    chunk -> { // the first pass verifies the whole file before any output
                        for (Znode znode : znodesOf(chunk, subtree).values()) {
                            values.select(znode);
                            anyClosed |= !AccessRules.isWorldReadable(znode.acl());
                        }
                        values.accept(chunk);
                    });
            if (anyClosed) {
                OwnerOnly.restrictStandardOutput();
            }
            backup.read(chunk -> print(znodesOf(chunk, subtree), values, out));
        }
        if (!found) {
            throw new IOException(file + " has nothing to extract at " + top);
        }
    }

    private static Map<ZnodePath, Znode> znodesOf(StateChunk chunk, ZnodePath subtree) {
        if (chunk.table() != StateTable.ZNODES) {
            return Map.of();
        }
        Map<ZnodePath, Znode> znodes = new LinkedHashMap<>();
        for (int row = 0; row < chunk.keys().size(); row++) {
            ZnodePath path = ZnodePath.of(StateTable.ZNODES.keyOf(chunk.keys().get(row)));
            if (subtree.contains(path) && !RESERVED.contains(path)) {
                znodes.put(path, Znode.decode(chunk.values().get(row)));
            }
        }
        znodes.values().removeIf(Znode::isEphemeral);
        return Collections.unmodifiableMap(znodes);
    }

    private void print(Map<ZnodePath, Znode> znodes, BackupBlobs values, TerminalOutput out) throws IOException {
        for (Map.Entry<ZnodePath, Znode> each : znodes.entrySet()) {
            byte[] data = values.dataOf(each.getKey(), each.getValue());
            out.writeVerbatim((line(each.getKey(), data, each.getValue()) + "\n").getBytes(UTF_8));
            found = true;
        }
        Tools.requireWritten(out);
    }

    private static ObjectNode line(ZnodePath path, byte @Nullable [] data, Znode znode) {
        ObjectNode line = JSON.createObjectNode().put("path", path.value());
        if (data == null) {
            line.putNull("data");
        } else if (isText(data)) {
            line.put("data", new String(data, UTF_8));
        } else {
            line.put("dataBase64", data);
        }
        if (znode.creates() > znode.numChildren()) {
            line.put("sequence", znode.creates());
        }
        if (znode.isContainer()) {
            line.put("container", true);
        } else if (znode.ttlMillis() != null) {
            line.put("ttlMillis", znode.ttlMillis());
        }
        return line.put("acl", AclFormat.format(Acls.explicit(znode.acl())));
    }

    private static boolean isText(byte[] data) {
        String text = new String(data, UTF_8);
        return Arrays.equals(text.getBytes(UTF_8), data)
                && text.chars().noneMatch(c -> Character.isISOControl(c) && "\n\r\t".indexOf(c) < 0);
    }
}
