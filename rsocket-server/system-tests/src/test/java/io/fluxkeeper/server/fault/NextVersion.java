package io.fluxkeeper.server.fault;

import io.fluxkeeper.core.SemanticsVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A simulated next release, built by patching this version's sources. It supports one more semantics version, which
 * adds a setting, and a field in the row of each znode whose data starts with {@link #NOTE}.
 */
final class NextVersion {
    static final String NOTE = "note:";
    static final String SETTING = "notesMax";

    private final PatchedServer program;

    /** Compiles the patched classes into the directory. */
    NextVersion(Path directory, int semanticsVersion) throws IOException {
        program = new PatchedServer(directory);
        program.edit(
                "SemanticsVersion", "return " + SemanticsVersion.known() + ";", "return " + semanticsVersion + ";");
        program.edit(
                "session/SettingDefinition",
                "fixed(\"endedSessionsMax\", FIRST, 64),",
                "fixed(\"endedSessionsMax\", FIRST, 64),\nnew SettingDefinition(\"" + SETTING + "\", "
                        + semanticsVersion + ", 5, 0, 9),");
        program.edit(
                "tree/Znode",
                "        out.writeByte(isContainer() ? CONTAINER_FORMAT : ephemeralOwner < 0 ? TTL_FORMAT : FORMAT);",
                "        boolean noted = ephemeralOwner >= 0 && data instanceof byte[] text && new String(text).startsWith(\""
                        + NOTE
                        + "\");\n" + "        out.writeByte(noted ? 4 : isContainer() ? CONTAINER_FORMAT\n"
                        + "                : ephemeralOwner < 0 ? TTL_FORMAT : FORMAT);",
                "        out.writeBytes((byte[]) data);\n",
                "        out.writeBytes((byte[]) data);\n        if (noted) {\n            out.writeInt(dataLength);\n        }\n",
                "if (format < FORMAT || format > TTL_FORMAT) {",
                "if (format < FORMAT || format > 4) {",
                "            in.requireEnd();\n",
                "            if (format == 4 && in.readInt() != ((byte[]) data).length) {\n"
                        + "                throw new MalformedBytesException(\"the note is lost\");\n            }\n"
                        + "            in.requireEnd();\n");
        program.compile();
    }

    /** Returns the arguments that follow {@code java} and its options. */
    List<String> program() {
        return program.command();
    }
}
