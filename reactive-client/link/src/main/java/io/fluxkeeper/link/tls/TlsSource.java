package io.fluxkeeper.link.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The files from which one end of a connection gets its key and certificates. */
public interface TlsSource {
    /** The files whose change calls for another {@link #load}. */
    List<Path> paths();

    /** @throws TlsFileException if a file cannot be used */
    TlsMaterial load();

    /** The file names, for logging. */
    default String describe() {
        return paths().stream().map(Path::toString).collect(Collectors.joining(", "));
    }
}
