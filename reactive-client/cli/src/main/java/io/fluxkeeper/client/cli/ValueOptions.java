package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.inspect.Text;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that supply a znode's value. This subclass can also strip, or warn about, the trailing newline that
 * {@code echo} and editors append.
 */
final class ValueOptions extends DataOptions {
    @Option(
            names = {"-n", "--strip-newline"},
            order = 5,
            description = "Remove one trailing newline from the data, such as the one that echo adds.")
    private boolean stripNewline;

    /** Returns the data to write, or throws a usage error if the user gave neither DATA nor {@code --file}. */
    byte @Nullable [] requiredBytes(@Nullable String typed, CommandEnvironment environment)
            throws InterruptedException {
        if (!isGiven(typed)) {
            throw usageError("Missing required parameter: 'DATA', or --file FILE");
        }
        return bytes(typed, environment);
    }

    @Override
    byte @Nullable [] bytes(@Nullable String typed, CommandEnvironment environment) throws InterruptedException {
        byte[] data = super.bytes(typed, environment);
        if (data == null || !endsInNewline(data)) {
            return data;
        }
        if (stripNewline) {
            return withoutNewline(data);
        }
        String piped = STANDARD_INPUT.equals(typed) ? Text.of(data) : null;
        if (piped != null && piped.lines().count() == 1) {
            environment
                    .console()
                    .printError("the value is stored with its trailing newline; use -n (--strip-newline) to remove"
                            + " the newline, or '--file -' to keep the newline without this warning");
        }
        return data;
    }

    static boolean endsInNewline(byte[] data) {
        return data.length > 0 && data[data.length - 1] == '\n';
    }

    /** Removes one trailing newline, if there is one. */
    static byte[] withoutNewline(byte[] data) {
        boolean windows = data.length > 1 && data[data.length - 2] == '\r';
        return endsInNewline(data) ? Arrays.copyOf(data, data.length - (windows ? 2 : 1)) : data;
    }
}
