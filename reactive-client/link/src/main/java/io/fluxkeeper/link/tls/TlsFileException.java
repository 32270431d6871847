package io.fluxkeeper.link.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A file that TLS needs cannot be used; the message names it and says why. */
public final class TlsFileException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    TlsFileException(Path file, String why, @Nullable Throwable cause) {
        super(file + " " + why, cause);
    }
}
