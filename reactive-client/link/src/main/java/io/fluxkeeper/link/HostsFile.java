package io.fluxkeeper.link;

import io.netty.resolver.HostsFileEntriesProvider;
import java.io.File;
import java.net.InetAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The system's hosts file. Containers and small clusters use it as their name service, and it may change at any time,
 * so it is reread for every lookup (once per connection).
 */
public final class HostsFile {
    private final @Nullable File file;

    private HostsFile(@Nullable File file) {
        this.file = file;
    }

    public static HostsFile ofSystem() {
        return new HostsFile(null);
    }

    /** Uses the given file instead of the system's. */
    public static HostsFile at(File file) {
        return new HostsFile(file);
    }

    /** Reads the file and returns the name's addresses in file order, IPv4 first; empty if the name is not listed. */
    List<InetAddress> addressesOf(String name) {
        HostsFileEntriesProvider entries = read();
        String key = name.toLowerCase(Locale.ENGLISH);
        List<InetAddress> addresses = new ArrayList<>(of(entries.ipv4Entries(), key));
        addresses.addAll(of(entries.ipv6Entries(), key));
        return addresses;
    }

    /**
     * Parses the hosts file, treating an unreadable file as empty. Tries several charsets, because the file's encoding
     * on Windows is unknown.
     */
    private HostsFileEntriesProvider read() {
        Charset ofLocale = Charset.forName(System.getProperty("native.encoding"), StandardCharsets.UTF_8);
        Charset[] charsets = {ofLocale, StandardCharsets.UTF_16, StandardCharsets.UTF_8};
        HostsFileEntriesProvider.Parser parser = HostsFileEntriesProvider.parser();
        return file == null ? parser.parseSilently(charsets) : parser.parseSilently(file, charsets);
    }

    private static List<InetAddress> of(Map<String, List<InetAddress>> entries, String name) {
        return entries.getOrDefault(name, List.of());
    }
}
