package io.fluxkeeper.link.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A TLS file is unusable. The message names the file and the reason. */
public final class TlsFileException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    static final String WRONG_PASSWORD = "the password is missing or wrong";

    TlsFileException(Path file, String why, @Nullable Throwable cause) {
        this(file.toString(), why, cause);
    }

    /** @param source names the file or other origin of the text */
    TlsFileException(String source, String why, @Nullable Throwable cause) {
        super(source + " " + why, cause);
    }

    /**
     * Returns the message for command-line users. If a password is missing or wrong, the message also names the
     * environment variables that supply passwords.
     */
    public String commandLineMessage() {
        String message = String.valueOf(getMessage());
        return message.contains(WRONG_PASSWORD)
                ? message + "; set FLUXKEEPER_KEY_PASSWORD for --cert and --key, or FLUXKEEPER_CA_PASSWORD for --ca"
                : message;
    }
}
