package io.fluxkeeper.server.config;

/**
 * The unparsed value of a key.
 *
 * @param text the literal text, with variables expanded
 * @param legacyText the value as older releases read it: with YAML's numbers and booleans, and without variables
 * @param where the file and line, as a prefix for error messages; empty for a flag
 */
record RawConfigValue(String text, String legacyText, String where) {
    static RawConfigValue of(String text) {
        return new RawConfigValue(text, text, "");
    }

    /** Parses the literal text. If that fails, tries YAML's reading of it, as for {@code 1_000} or {@code 0x10}. */
    <T> T as(ConfigKey<T> key) {
        try {
            return key.parse(text);
        } catch (ConfigException notAllowed) {
            try {
                return key.parse(legacyText);
            } catch (ConfigException neither) {
                throw new ConfigException(where + notAllowed.getMessage());
            }
        }
    }
}
