package io.fluxkeeper.server.zookeeper;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This program's build date in ZooKeeper's format. Clients expect it after the version. */
final class BuildDate {
    private static final Logger LOG = LoggerFactory.getLogger(BuildDate.class);
    private static final DateTimeFormatter FORM = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm 'UTC'", Locale.ROOT);

    private BuildDate() {}

    /** Returns the timestamp that the build gave this class file. Reads the program's jar or directory. */
    static String read() {
        URL own = Objects.requireNonNull(BuildDate.class.getResource("BuildDate.class"));
        try {
            URLConnection file = own.openConnection();
            file.setUseCaches(false);
            return FORM.format(
                    file instanceof JarURLConnection jar
                            ? ofEntry(jar)
                            : LocalDateTime.ofInstant(Instant.ofEpochMilli(file.getLastModified()), ZoneOffset.UTC));
        } catch (IOException unreadable) {
            LOG.debug("could not determine the build date", unreadable);
            return FORM.format(LocalDateTime.ofInstant(Instant.EPOCH, ZoneOffset.UTC));
        }
    }

    /** Returns the timestamp of the jar entry. Entries carry no time zone, but the build writes them in UTC. */
    private static LocalDateTime ofEntry(JarURLConnection jar) throws IOException {
        try (var opened = jar.getJarFile()) {
            return opened.getEntry(jar.getEntryName()).getTimeLocal();
        }
    }
}
