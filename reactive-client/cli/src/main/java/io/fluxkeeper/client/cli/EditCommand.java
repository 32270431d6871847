package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "edit",
        sortOptions = false,
        description = {
            "Opens a znode's data in an editor, and writes the result if nobody has changed the znode meanwhile.",
            "Otherwise it keeps your text in a file, and prints the file's name.",
            ""
        })
final class EditCommand extends ServiceCommand {
    private static final boolean WINDOWS = File.separatorChar == '\\';

    @Option(
            names = "--editor",
            order = 1,
            paramLabel = "COMMAND",
            description =
                    "The editor, with any options. Default: the environment variable VISUAL or EDITOR, or else vi")
    private @Nullable String editor;

    @Parameters(paramLabel = "PATH", converter = Arguments.PathConverter.class, description = "The znode to edit.")
    private ZnodePath path = ZnodePath.ROOT;

    @Override
    int run(BlockingClient service) throws InterruptedException {
        ServerReply.Data before = service.await(service.forReads().raw().get(path.value()));
        service.close(); // editing may take hours, and the machine may sleep meanwhile
        try {
            // Only its owner can read a temporary file. The extension lets the editor choose the syntax.
            Path file = Files.createTempFile("fluxkeeper-", path.name().replaceAll(".*?(\\.\\w{1,8})?$", "$1"));
            byte[] original = Objects.requireNonNullElse(before.data(), new byte[0]);
            Files.write(file, original);
            boolean written = false;
            try {
                edit(file, original, before.stat(), service);
                written = true;
            } finally {
                if (written || Arrays.equals(Files.readAllBytes(file), original)) {
                    Files.deleteIfExists(file);
                } else {
                    environment().console().printError("your text is in " + file);
                }
            }
            return Cli.OK;
        } catch (IOException failure) {
            environment().console().printError("cannot edit " + path + ": " + failure);
            return Cli.REFUSED;
        }
    }

    private void edit(Path file, byte[] original, Stat read, BlockingClient service)
            throws IOException, InterruptedException {
        String program = Stream.of(editor, System.getenv("VISUAL"), System.getenv("EDITOR"))
                .filter(each -> each != null && !each.isBlank())
                .findFirst()
                .orElse(WINDOWS ? "notepad" : "vi");
        List<String> command = WINDOWS
                ? List.of("cmd", "/s", "/c", "\"" + program + " \"" + file + "\"\"")
                : List.of("sh", "-c", program + " \"$1\"", "sh", file.toString());
        int code = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (code != 0) {
            throw Failures.refused(
                    ErrorCode.BAD_ARGUMENTS,
                    path,
                    "nothing was written to " + path + ": the editor exited with " + code);
        }
        byte[] saved = Files.readAllBytes(file);
        // Most editors end the last line, which would turn the number 500 into another value.
        byte[] edited = ValueOptions.endsInNewline(original) ? saved : ValueOptions.withoutNewline(saved);
        if (Arrays.equals(edited, original)) {
            environment()
                    .console()
                    .printError(
                            "nothing was written, because the text is unchanged; an editor with a window may need --wait");
            return;
        }
        if (edited.length == 0) {
            throw Failures.refused(
                    ErrorCode.BAD_ARGUMENTS,
                    path,
                    "nothing was written, because the file is empty; to empty " + path + ", use set");
        }
        service.begin();
        FluxkeeperClient client = service.forWrites();
        ServerReply.Chosen reply = service.awaitWrite(client.raw()
                .when(
                        List.of(
                                Condition.czxid(path.value(), read.czxid()),
                                Condition.version(path.value(), read.version())),
                        List.of(new Operation.SetData(path, edited, Operation.ANY_VERSION)),
                        List.of()));
        if (!reply.held()) {
            throw Failures.refused(
                    ErrorCode.BAD_VERSION,
                    path,
                    "nothing was written: " + path + " was changed or deleted while you edited it");
        }
        Stat stat = ((OperationResult.DataSet) reply.results().getFirst()).stat();
        print(
                () -> "version " + stat.version(),
                () -> new JsonLine()
                        .put("path", path.value())
                        .put("zxid", reply.zxid().toString())
                        .putStat(stat));
    }
}
