package io.fluxkeeper.server.config;

import java.util.Locale;
import java.util.Optional;

/** Looks up configuration keys by name, and suggests the nearest one for a typo. */
final class KeyNames {
    private KeyNames() {}

    /** Finds a key by name, ignoring case, {@code -} and {@code _}. */
    static Optional<ConfigKey<?>> find(String name) {
        String plain = plain(name);
        return ConfigKey.all().stream()
                .filter(key -> plain(key.name()).equals(plain))
                .findFirst();
    }

    /** Whether the name is a section that contains keys. */
    static boolean isSection(String name) {
        String prefix = plain(name) + ".";
        return ConfigKey.all().stream().anyMatch(key -> plain(key.name()).startsWith(prefix));
    }

    static String nearest(String name) {
        String wanted = plain(name);
        String nearest = "";
        int least = Integer.MAX_VALUE;
        for (ConfigKey<?> key : ConfigKey.all()) {
            String whole = plain(key.name());
            int distance = Math.min(
                    editDistance(wanted, whole), editDistance(wanted, whole.substring(whole.lastIndexOf('.') + 1)));
            if (distance < least) {
                least = distance;
                nearest = key.name();
            }
        }
        return nearest;
    }

    private static String plain(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the Levenshtein distance. */
    private static int editDistance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int changed = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}
