package io.fluxkeeper.server.config;

import io.fluxkeeper.core.binary.TextFileDecoder;
import io.fluxkeeper.core.znode.IdentityFormat;
import io.fluxkeeper.link.file.FileErrors;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Unparsed configuration values by key, from the configuration file, the environment and flags. */
public final class ConfigText {
    private static final Set<ConfigKey<?>> LISTS = Set.of(
            ConfigKey.FOUND,
            ConfigKey.NAMES,
            ConfigKey.INSECURE,
            ConfigKey.REQUIRED,
            ConfigKey.WEBSOCKET_ORIGINS,
            ConfigKey.ZOOKEEPER_WORDS,
            ConfigKey.ZOOKEEPER_TLS_PROTOCOLS,
            ConfigKey.ZOOKEEPER_CIPHER_SUITES);

    private final Map<String, RawConfigValue> values = new TreeMap<>();

    /** The environment variables that the file inserts into its values. */
    private final Set<String> inserted = new HashSet<>();

    /** @throws ConfigException if the file is unreadable or empty, or has an unknown key */
    public static ConfigText ofFile(Path file) {
        try {
            return ofYaml(TextFileDecoder.decode(Files.readAllBytes(file)), file.toString(), System.getenv());
        } catch (NoSuchFileException missing) {
            throw new ConfigException("config: the file " + file + " does not exist");
        } catch (CharacterCodingException binary) {
            throw new ConfigException("config: " + file + " is not UTF-8");
        } catch (IOException unreadable) {
            throw new ConfigException("config: " + FileErrors.unreadable(file, unreadable));
        }
    }

    static ConfigText ofYaml(String yaml, String source, Map<String, String> environment) {
        ConfigText text = new ConfigText();
        LiteralYaml.Node root = LiteralYaml.parse(yaml, source);
        if (root != null) {
            text.new FileReader(source, environment).readSection("", root);
        }
        if (text.values.isEmpty()) {
            // An empty file is almost certainly a mistake, caused for example by a failed mount or an unrendered
            // template.
            throw new ConfigException("config: " + source + " is empty; add settings to the file, or omit --config");
        }
        return text;
    }

    /** Sets a key, replacing any earlier value. */
    public <T> ConfigText set(ConfigKey<T> key, String value) {
        values.put(key.name(), RawConfigValue.of(value));
        return this;
    }

    /** Returns a merged copy in which the values of {@code other} take precedence. */
    public ConfigText overlaidBy(ConfigText other) {
        ConfigText both = new ConfigText();
        both.values.putAll(values);
        both.values.putAll(other.values);
        return both;
    }

    /**
     * Returns a copy in which the {@code FLUXKEEPER_CFG_} variables take precedence. A variable that the file inserts
     * means only what the file makes of it.
     *
     * @param warnings receives a message for each such variable that names no key
     */
    public ConfigText overlaidByEnvironment(Map<String, String> environment, Consumer<String> warnings) {
        Map<String, String> others = new HashMap<>(environment);
        others.keySet().removeAll(inserted);
        KeyVariables variables = new KeyVariables(others);
        variables.warnings.forEach(warnings);
        ConfigText ofVariables = new ConfigText();
        ofVariables.values.putAll(variables.values);
        return overlaidBy(ofVariables);
    }

    public boolean has(ConfigKey<?> key) {
        return values.containsKey(key.name());
    }

    /** Returns the parsed value or the key's default; empty if there is neither. */
    public <T> Optional<T> find(ConfigKey<T> key) {
        RawConfigValue configured = values.get(key.name());
        if (configured != null) {
            return Optional.of(configured.as(key));
        }
        return key.defaultText().isEmpty() ? Optional.empty() : Optional.of(key.parse(key.defaultText()));
    }

    /** Returns the parsed value of a key that is set or has a default. */
    public <T> T get(ConfigKey<T> key) {
        return find(key).orElseThrow();
    }

    /**
     * Returns the configured data directory. If that directory is missing, returns the one that an older release
     * created from the same configuration, if any (see {@link LegacyDataDirectory}).
     */
    Path dataDirectory() {
        Path configured = get(ConfigKey.DATA);
        RawConfigValue value = values.get(ConfigKey.DATA.name());
        return value == null ? configured : LegacyDataDirectory.orElse(configured, value.legacyText());
    }

    /** Copies the values of a YAML file into this object. */
    private final class FileReader {
        private final String source;
        private final Map<String, String> environment;

        FileReader(String source, Map<String, String> environment) {
            this.source = source;
            this.environment = environment;
        }

        private void readSection(String prefix, LiteralYaml.Node node) {
            if (node.isEmpty()) {
                return; // an empty section, or all its keys are commented out
            }
            if (!(node instanceof LiteralYaml.MappingNode level)) {
                throw error(node, "expected key-value pairs, such as \"id: 1\"");
            }
            level.nodes().forEach((name, value) -> readKey(prefix + name, value));
        }

        private void readKey(String name, LiteralYaml.Node node) {
            Optional<ConfigKey<?>> key = KeyNames.find(name);
            if (key.isPresent()) {
                put(key.get(), node);
            } else if (KeyNames.isSection(name)) {
                readSection(name + ".", node);
            } else {
                throw error(node, "unknown key \"" + name + "\"; did you mean \"" + KeyNames.nearest(name) + "\"?");
            }
        }

        private void put(ConfigKey<?> key, LiteralYaml.Node node) {
            RawConfigValue value = new RawConfigValue(
                    textOf(key, node, true), textOf(key, node, false), source + ": line " + node.line() + ": ");
            if (values.put(key.name(), value) != null) {
                throw error(node, key.name() + " is set twice");
            }
        }

        /**
         * Converts a YAML node to the text that the equivalent flag would have. The ensemble may be a map or a list;
         * {@code access.super} and the keys in {@code LISTS} may be lists.
         *
         * @param typed true for the literal text with variables expanded; false for the value as older releases read it
         */
        private String textOf(ConfigKey<?> key, LiteralYaml.Node node, boolean typed) {
            List<String> parts = new ArrayList<>();
            if (node instanceof LiteralYaml.MappingNode members && key.equals(ConfigKey.ENSEMBLE)) {
                members.nodes().forEach((id, member) -> parts.add(id + "=" + scalar(key, member, typed)));
            } else if (node instanceof LiteralYaml.SequenceNode items && key.equals(ConfigKey.ENSEMBLE)) {
                items.nodes().forEach(item -> parts.add(textOf(key, item, typed)));
            } else if (node instanceof LiteralYaml.SequenceNode items && key.equals(ConfigKey.SUPER)) {
                items.nodes().forEach(item -> parts.add(IdentityFormat.quote(scalar(key, item, typed))));
            } else if (node instanceof LiteralYaml.SequenceNode items && LISTS.contains(key)) {
                items.nodes().forEach(item -> parts.add(scalar(key, item, typed)));
            } else {
                parts.add(scalar(key, node, typed));
            }
            return String.join(",", parts);
        }

        private String scalar(ConfigKey<?> key, LiteralYaml.Node node, boolean typed) {
            if (!(node instanceof LiteralYaml.Scalar scalar)) {
                throw error(node, key.name() + ": expected a single value, not a list or a map; use " + key.allowed());
            }
            if (!typed) {
                return scalar.asYaml();
            }
            inserted.addAll(Variables.namesIn(scalar.typed()));
            try {
                return Variables.expand(scalar.typed(), environment);
            } catch (IllegalArgumentException unknown) {
                if (key.equals(ConfigKey.DATA) && LegacyDataDirectory.exists(scalar.asYaml())) {
                    return scalar.typed();
                }
                throw error(node, key.name() + ": " + unknown.getMessage());
            }
        }

        private ConfigException error(LiteralYaml.Node node, String what) {
            return new ConfigException(source + ": line " + node.line() + ": " + what);
        }
    }
}
