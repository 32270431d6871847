package io.fluxkeeper.server.config;

import java.util.List;
import java.util.Objects;

/**
 * The unparsed value of a key.
 *
 * @param text the literal text, with variables expanded
 * @param legacyText the value as older releases read it: YAML has converted numbers and booleans, and variables are not
 *     expanded
 * @param where the file and line or the variable, as a prefix for error messages; empty for a flag
 */
record RawConfigValue(String text, String legacyText, String where) {
    static RawConfigValue of(String text) {
        return new RawConfigValue(text, text, "");
    }

    /**
     * Parses the literal text. If the text is invalid, parses the value as YAML interprets it, so that numbers such as
     * {@code 1_000} and {@code 0x10} are accepted.
     */
    <T> T as(ConfigKey<T> key) {
        ConfigException first = null;
        for (String spelling : List.of(text, legacyText, asSwitch())) {
            try {
                return key.parse(spelling);
            } catch (ConfigException notAllowed) {
                first = first == null ? notAllowed : first;
            }
        }
        throw new ConfigException(where + Objects.requireNonNull(first).getMessage());
    }

    /** Helm, Ansible and other tools that follow YAML 1.1 rewrite {@code on} and {@code off} as booleans. */
    private String asSwitch() {
        return text.equalsIgnoreCase("true") ? "on" : text.equalsIgnoreCase("false") ? "off" : text;
    }
}
