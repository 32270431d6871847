package io.fluxkeeper.server.zookeeper.sasl;

import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.SaslSettings;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code Server} section of a JAAS file, as ZooKeeper servers do. Only the options of the login modules are
 * read. The modules are not loaded, because the one for passwords is a class in ZooKeeper's jar.
 */
final class JaasSection {
    private static final String NAME = "Server";
    private static final String KERBEROS = "com.sun.security.auth.module.Krb5LoginModule";
    private static final String USER_PREFIX = "user_";
    private static final String FILE_PREFIX = "FILE:";

    /**
     * Finds the line number in the JDK's parse error. Only that number is reported, because the JDK's message also
     * quotes the JAAS file, and so might reveal a password.
     */
    private static final Pattern LINE = Pattern.compile("[Ll]ine (\\d+)");

    private JaasSection() {}

    static SaslMechanism read(SaslSettings settings) {
        Map<String, String> passwords = new HashMap<>();
        for (AppConfigurationEntry entry : entries(settings.jaas())) {
            if (entry.getLoginModuleName().equals(KERBEROS)) {
                return kerberos(entry.getOptions(), settings);
            }
            entry.getOptions().forEach((option, value) -> {
                if (option.startsWith(USER_PREFIX)) {
                    passwords.put(option.substring(USER_PREFIX.length()), String.valueOf(value));
                }
            });
        }
        if (passwords.isEmpty()) {
            throw configError("the section " + NAME + " of " + settings.jaas() + " must define users, as in "
                    + USER_PREFIX + "anna=\"PASSWORD\", or use the module " + KERBEROS);
        }
        return new DigestUsers(passwords);
    }

    private static AppConfigurationEntry[] entries(Path file) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw configError(file + " is not a readable file");
        }
        AppConfigurationEntry[] entries;
        try {
            entries = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()))
                    .getAppConfigurationEntry(NAME);
        } catch (NoSuchAlgorithmException | RuntimeException malformed) {
            throw configError(file + " is not a valid JAAS file" + line(malformed));
        }
        if (entries == null) {
            throw configError(file + " has no section " + NAME + "; add one, as for a ZooKeeper server");
        }
        return entries;
    }

    private static String line(Throwable malformed) {
        for (Throwable cause = malformed; cause != null; cause = cause.getCause()) {
            Matcher line = LINE.matcher(String.valueOf(cause.getMessage()));
            if (line.find()) {
                return ": see line " + line.group(1);
            }
        }
        return "";
    }

    private static SaslMechanism kerberos(Map<String, ?> options, SaslSettings settings) {
        KerberosPrincipal principal = principal(options.get("principal"));
        Object file = options.get("keyTab");
        KeyTab keys = file == null
                ? KeyTab.getInstance(principal)
                : KeyTab.getInstance(principal, new File(withoutPrefix(file.toString())));
        if (keys.getKeys(principal).length == 0) {
            throw configError((file == null ? "the default keytab" : "the keytab " + file) + " has no key for "
                    + principal + ", or this peer cannot read the keytab");
        }
        KerberosNames names = new KerberosNames(
                defaultRealm(principal), settings.removeHostFromPrincipal(), settings.removeRealmFromPrincipal());
        return new KerberosService(principal, keys, names);
    }

    private static String withoutPrefix(String file) {
        return file.startsWith(FILE_PREFIX) ? file.substring(FILE_PREFIX.length()) : file;
    }

    private static KerberosPrincipal principal(@Nullable Object name) {
        if (name == null || !name.toString().matches("[^/@]+/[^/@]+(@[^/@]+)?")) {
            throw configError("the section " + NAME + " has principal=\"" + (name == null ? "" : name)
                    + "\"; use this peer's Kerberos service principal, as in zookeeper/host1.example.com@EXAMPLE.COM");
        }
        try {
            return new KerberosPrincipal(name.toString());
        } catch (IllegalArgumentException noRealm) {
            throw configError("the principal " + name + " has no realm, and krb5.conf has no default_realm");
        }
    }

    /**
     * Returns the default Kerberos realm, or the realm of this peer's principal if there is no default. As in
     * ZooKeeper, only principals of this realm get shortened names in ACLs.
     */
    private static String defaultRealm(KerberosPrincipal own) {
        try {
            return new KerberosPrincipal("anybody").getRealm();
        } catch (IllegalArgumentException none) {
            return own.getRealm();
        }
    }

    private static ConfigException configError(String what) {
        return new ConfigException(ConfigKey.JAAS.name() + ": " + what);
    }
}
