package io.fluxkeeper.server.config;

import io.fluxkeeper.core.EditDistance;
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

    /** Like {@link #find}, but also ignores the dots, which the name of an environment variable cannot have. */
    static Optional<ConfigKey<?>> findIgnoringSections(String name) {
        String plain = plain(name).replace(".", "");
        return ConfigKey.all().stream()
                .filter(key -> plain(key.name()).replace(".", "").equals(plain))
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
                    EditDistance.between(wanted, whole),
                    EditDistance.between(wanted, whole.substring(whole.lastIndexOf('.') + 1)));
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
}
