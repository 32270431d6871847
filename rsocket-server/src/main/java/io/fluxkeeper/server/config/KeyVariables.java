package io.fluxkeeper.server.config;

import io.fluxkeeper.link.process.SystemText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The environment variables that set configuration keys, such as {@code FLUXKEEPER_CFG_ZOOKEEPER_CLIENT_PORT}. The
 * shorter prefix {@code FLUXKEEPER_} is taken by the command line, by converted files and by Kubernetes' service links.
 */
final class KeyVariables {
    private static final String PREFIX = "FLUXKEEPER_CFG_";

    /** The variables that Kubernetes defines for a Service, with the Service's name as the group. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile("(.+?)_(?:SERVICE_HOST|SERVICE_PORT(?:_.+)?|PORT(?:_\\d+_.+)?)");

    /** The values by the name of their key. */
    final Map<String, RawConfigValue> values = new HashMap<>();

    /** One for each variable that names no key. That is no error, because earlier releases started with it. */
    final List<String> warnings = new ArrayList<>();

    /** @throws ConfigException if two variables set the same key, or a value was not decoded intact */
    KeyVariables(Map<String, String> environment) {
        new TreeMap<>(environment).forEach((name, value) -> {
            // Compose and Helm pass an optional variable as an empty one.
            if (name.startsWith(PREFIX) && !value.isEmpty() && !isServiceLink(name, environment)) {
                read(name, value);
            }
        });
    }

    /** Returns the usual spelling of a key's variable. */
    static String nameOf(String key) {
        return PREFIX + key.replaceAll("(?=[A-Z])|\\.", "_").toUpperCase(Locale.ROOT);
    }

    private static boolean isServiceLink(String name, Map<String, String> environment) {
        Matcher link = SERVICE_LINK.matcher(name);
        return link.matches() && environment.containsKey(link.group(1) + "_SERVICE_HOST");
    }

    private void read(String name, String value) {
        String wanted = name.substring(PREFIX.length());
        ConfigKey<?> key = KeyNames.findIgnoringSections(wanted).orElse(null);
        if (key == null) {
            warnings.add(name + " is ignored, because it names no configuration key; did you mean "
                    + nameOf(KeyNames.nearest(wanted)) + "?");
            return;
        }
        try {
            SystemText.requireIntact(value, "the environment variable " + name);
        } catch (IllegalArgumentException altered) {
            throw new ConfigException(String.valueOf(altered.getMessage()));
        }
        RawConfigValue earlier = values.put(key.name(), new RawConfigValue(value, value, name + ": "));
        if (earlier != null) {
            throw new ConfigException(earlier.where() + key.name() + " is set twice, also by " + name);
        }
    }
}
