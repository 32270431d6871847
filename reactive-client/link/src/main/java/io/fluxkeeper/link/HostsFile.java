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
 * The system's hosts file, which is the name service of containers and small clusters and may change at any time. It is
 * read for every lookup, so once per connection.
 */
public final class HostsFile {
    private final @Nullable File file;

    private HostsFile(@Nullable File file) {
        this.file = file;
    }

    public static HostsFile ofSystem() {
        return new HostsFile(null);
    }

    /** Another file than the system's. */
    public static HostsFile at(File file) {
        return new HostsFile(file);
    }

    /** All addresses of that name, in their order, IPv4 first; empty if the file does not have it. Reads the file. */
    List<InetAddress> addressesOf(String name) {
        HostsFileEntriesProvider entries = read();
        String key = name.toLowerCase(Locale.ENGLISH);
        List<InetAddress> addresses = new ArrayList<>(of(entries.ipv4Entries(), key));
        addresses.addAll(of(entries.ipv6Entries(), key));
        return addresses;
    }

    /** Treats an unreadable file as empty. The encoding of the Windows file is unknown. */
    private HostsFileEntriesProvider read() {
        Charset[] charsets = {Charset.defaultCharset(), StandardCharsets.UTF_16, StandardCharsets.UTF_8};
        HostsFileEntriesProvider.Parser parser = HostsFileEntriesProvider.parser();
        return file == null ? parser.parseSilently(charsets) : parser.parseSilently(file, charsets);
    }

    private static List<InetAddress> of(Map<String, List<InetAddress>> entries, String name) {
        return entries.getOrDefault(name, List.of());
    }
}
