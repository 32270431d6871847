package io.fluxkeeper.samples.systems;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes the XML configuration files of Hadoop and HBase. */
public final class SiteFile {
    private SiteFile() {}

    /**
     * Writes the settings to an XML configuration file.
     *
     * @param settings the properties to write; they are not escaped, so they must not contain XML special characters
     */
    public static void write(Path file, Map<String, Object> settings) throws IOException {
        Files.writeString(
                file,
                settings.entrySet().stream()
                        .map(setting -> "  <property><name>" + setting.getKey() + "</name><value>" + setting.getValue()
                                + "</value></property>\n")
                        .collect(Collectors.joining("", "<configuration>\n", "</configuration>\n")));
    }
}
