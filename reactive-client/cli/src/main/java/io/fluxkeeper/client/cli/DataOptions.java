package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.link.file.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/**
 * The source of the data to write: the command line, a file, or standard input. Data on the command line are stored as
 * typed, except for {@code -}, which stands for standard input.
 */
class DataOptions {
    static final String STANDARD_INPUT = "-";

    /** The maximum size of a request. */
    private static final int BYTES_MAX = ApiCodec.MESSAGE_BYTES_MAX;

    private static final String AT = "@";
    private static final String TILDE = "; shells expand ~ only at the start of a word: --file ~/...";

    @Option(
            names = {"-f", "--file"},
            order = 5,
            paramLabel = "FILE",
            description = "Read the data from this file, byte for byte. Use - to read standard input.")
    private @Nullable String file;

    @Spec(Target.MIXEE)
    private @Nullable CommandSpec command;

    /** Whether the user gave either DATA or {@code --file}. */
    boolean isGiven(@Nullable String typed) {
        return file != null || typed != null;
    }

    /**
     * Returns the data to write, or null if the user gave none.
     *
     * @param typed the DATA argument, if any
     */
    byte @Nullable [] bytes(@Nullable String typed, CommandEnvironment environment) throws InterruptedException {
        if (file != null && typed != null) {
            throw usageError("give either DATA or --file, not both");
        }
        if (file != null) {
            return file.equals(STANDARD_INPUT) ? standardInput(environment) : contents(file);
        }
        if (typed == null) {
            return null;
        }
        if (typed.equals(STANDARD_INPUT) && environment.hasInput()) {
            byte[] piped = standardInput(environment);
            if (piped.length == 0) { // usually the program before the pipe has failed
                throw usageError(
                        "standard input is empty; use '--file -' to store empty data, or pipe in a dash to store one");
            }
            return piped;
        }
        if (typed.equals(STANDARD_INPUT)) {
            environment
                    .console()
                    .printError("a literal '-' is stored, because 'fluxkeeper shell' uses standard input for commands");
        }
        warnIfFileReference(typed, environment.console());
        return typed.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Warns that an argument of the form {@code @NAME} is stored literally. Users may expect the contents of the file
     * NAME to be stored instead, because other tools and {@link ArgumentFiles} treat a leading at sign as a file
     * reference.
     */
    private static void warnIfFileReference(String typed, Console console) {
        if (typed.startsWith(AT + AT)) {
            console.printError("'" + shortened(typed) + "' is stored as typed, including both @ signs");
        } else if (typed.startsWith(AT) && isFile(typed.substring(1))) {
            console.printError("'" + typed + "' is stored as typed; to store the file's contents, use --file "
                    + typed.substring(1));
        }
    }

    private static String shortened(String text) {
        int end = text.offsetByCodePoints(0, Math.min(20, text.codePointCount(0, text.length())));
        return end == text.length() ? text : text.substring(0, end) + "...";
    }

    private static boolean isFile(String name) {
        try {
            return !name.isEmpty() && Files.isRegularFile(Path.of(name));
        } catch (InvalidPathException noName) {
            return false;
        }
    }

    private byte[] standardInput(CommandEnvironment environment) throws InterruptedException {
        if (!environment.hasInput()) {
            throw usageError("--file - is not available in 'fluxkeeper shell', which reads commands from standard"
                    + " input; name a file instead");
        }
        try {
            Console console = environment.console();
            return bounded(InterruptibleInput.bytes(console.in(), BYTES_MAX, console), "standard input");
        } catch (IOException failure) {
            throw usageError("standard input cannot be read: " + failure.getMessage());
        }
    }

    private byte[] contents(String name) {
        try {
            Path path = Path.of(name);
            if (Files.isDirectory(path)) {
                throw usageError("--file: " + name + " is a directory");
            }
            try (InputStream in = Files.newInputStream(path)) {
                return bounded(in.readNBytes(BYTES_MAX + 1), name);
            }
        } catch (InvalidPathException noName) {
            throw usageError("--file: not a valid file name: " + name);
        } catch (NoSuchFileException missing) {
            throw usageError("--file: there is no file " + name + (name.startsWith("~") ? TILDE : ""));
        } catch (IOException failure) {
            throw usageError("--file: " + FileErrors.unreadable(name, failure));
        }
    }

    private byte[] bounded(byte[] data, String from) {
        if (data.length > BYTES_MAX) {
            throw usageError(from + " is longer than " + (BYTES_MAX >> 20) + " MiB, too large for a znode");
        }
        return data;
    }

    final ParameterException usageError(String message) {
        return new ParameterException(Objects.requireNonNull(command).commandLine(), message);
    }
}
