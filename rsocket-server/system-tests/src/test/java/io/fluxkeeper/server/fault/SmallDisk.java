package io.fluxkeeper.server.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A file system of a few MiB for the data of one process. It is a tmpfs in a private mount namespace, which needs no
 * privileges if Linux allows user namespaces. It disappears with its contents when the process exits.
 */
final class SmallDisk {
    private static final String FILLER = "filler";
    private static final String FILL = "head -c 1G /dev/zero > \"$0\" 2> /dev/null";

    private SmallDisk() {}

    /** Whether this machine allows such a mount. */
    static boolean canBeHad(Path directory) {
        List<String> command = new ArrayList<>(launcher(directory, 1));
        command.add("true");
        return Command.run(command) == 0;
    }

    /** Returns the command prefix that mounts a small disk on the directory. */
    static List<String> launcher(Path directory, int mebibytes) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String script = "mount -t tmpfs -o size=" + mebibytes + "m none \"$0\" && exec \"$@\"";
        return List.of("unshare", "--user", "--map-root-user", "--mount", "sh", "-c", script, directory.toString());
    }

    /** Like {@link #launcher}, but the disk is already {@linkplain #fill full} when the process starts. */
    static List<String> fullLauncher(Path directory, int mebibytes) {
        List<String> command = new ArrayList<>(launcher(directory, mebibytes));
        command.addAll(List.of(
                "sh", "-c", FILL + "; exec \"$@\"", directory.resolve(FILLER).toString()));
        return command;
    }

    /** Takes all free space, as another program might. */
    static void fill(ServerProcess process) {
        Command.run(List.of("sh", "-c", FILL, filler(process).toString()));
    }

    /** Takes all free space but this much, in one step. */
    static void fillExcept(ServerProcess process, long bytes) {
        Command.run(List.of(
                "fallocate",
                "-l",
                Long.toString(freeBytes(process) - bytes),
                filler(process).toString()));
    }

    static long freeBytes(ServerProcess process) {
        return filler(process).resolveSibling(".").toFile().getUsableSpace();
    }

    static void free(ServerProcess process) throws IOException {
        Files.delete(filler(process));
    }

    private static Path filler(ServerProcess process) {
        return Path.of("/proc/" + process.pid() + "/root" + process.data(), FILLER);
    }

    /** Makes the disk of a running process larger. */
    static void grow(ServerProcess process, int mebibytes) {
        String size = "remount,size=" + mebibytes + "m";
        String directory = process.data().toString();
        String pid = Long.toString(process.pid());
        int code =
                Command.run(List.of("nsenter", "-t", pid, "--user", "--mount", "mount", "-o", size, "none", directory));
        if (code != 0) {
            throw new AssertionError("the disk of peer " + process.id + " did not grow: code " + code);
        }
    }
}
