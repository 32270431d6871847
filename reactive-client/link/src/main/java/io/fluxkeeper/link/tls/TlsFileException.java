package io.fluxkeeper.link.tls;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A TLS file is unusable. The message names the file and the reason. */
public final class TlsFileException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    TlsFileException(Path file, String why, @Nullable Throwable cause) {
        super(file + " " + why, cause);
    }
}
