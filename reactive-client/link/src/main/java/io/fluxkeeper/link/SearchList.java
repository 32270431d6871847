package io.fluxkeeper.link;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The DNS search domains that Netty skips. With {@code ndots:0}, which Docker sets, the system's resolver tries a name
 * as it is, and then in each search domain. Netty stops after the first step.
 */
final class SearchList {
    private SearchList() {}

    /** Blocks to read the system's settings. */
    static List<String> skippedByNetty() {
        try {
            return skippedByNetty(
                    Files.readAllLines(Path.of("/etc/resolv.conf"), StandardCharsets.ISO_8859_1),
                    System.getenv().getOrDefault("RES_OPTIONS", ""));
        } catch (IOException noSettings) {
            return List.of();
        }
    }

    /** @param moreOptions overrides the file's options */
    static List<String> skippedByNetty(List<String> resolvConf, String moreOptions) {
        List<String> domains = List.of();
        List<String> options = new ArrayList<>();
        for (String line : resolvConf) {
            List<String> words = words(line.replaceFirst("[#;].*", ""));
            switch (words.get(0)) {
                case "search", "domain" -> domains = words.subList(1, words.size());
                case "options" -> options.addAll(words);
                default -> {}
            }
        }
        String ndots = Stream.concat(options.stream(), words(moreOptions).stream())
                .filter(option -> option.startsWith("ndots:"))
                .reduce("", (earlier, later) -> later);
        // systemd-resolved writes "search ." for an empty list.
        return ndots.equals("ndots:0")
                ? domains.stream().filter(domain -> !domain.equals(".")).toList()
                : List.of();
    }

    private static List<String> words(String line) {
        return List.of(line.strip().split("\\s+", -1));
    }
}
