package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.IdentityFormat;
import io.fluxkeeper.server.config.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Converts authentication, super users and auditing. */
record AccessConversion(SourceSettings source, ConvertedConfig target) {
    private static final Pattern BUILT_IN =
            Pattern.compile("org\\.apache\\.zookeeper\\.server\\.auth\\.(SASL|X509|Digest|IP)AuthenticationProvider");

    void convert() {
        List<String> required = requiredSchemes();
        sasl(required.contains("sasl"));
        operators(required);
        target.set(ConfigKey.ZOOKEEPER_STRICT_ACCESS, false);
        target.note(
                "zookeeper.strictAccess",
                "as in ZooKeeper, the parent's ACL alone decides about a delete, recursive watches reach below"
                        + " unreadable znodes, and anyone may run the enabled four-letter words; remove the key for Fluxkeeper's stricter rules");
        if (source.flag("audit.enable")) {
            target.set(ConfigKey.AUDIT, "on");
        }
        if (source.text("skipACL", "no").equals("yes")) {
            target.note(
                    "skipACL", "ACLs are enforced until an operator runs " + target.command("settings enforceAcls=0"));
        }
    }

    private List<String> requiredSchemes() {
        List<String> schemes = source.list("enforce.auth.schemes");
        boolean enforced = source.flag("enforce.auth.enabled");
        if (source.flag("sessionRequireClientSASLAuth")) { // this key overrides both enforce.auth keys
            schemes = List.of("sasl");
        } else if (!enforced || schemes.contains("ip")) {
            // Requiring the "ip" scheme restricts nobody, because every client has an ip identity.
            return List.of();
        }
        if (!schemes.isEmpty() && Set.of("sasl", "x509").containsAll(schemes)) {
            target.set(ConfigKey.REQUIRED, String.join(",", schemes));
        } else {
            target.refuse(
                    "enforce.auth.schemes",
                    "list only sasl and x509; digest cannot be required, since any client can invent a digest"
                            + " identity");
        }
        return schemes;
    }

    private void sasl(boolean required) {
        boolean used = required;
        for (String name : source.names("authProvider\\..*")) {
            String provider = source.text(name, "");
            if (!BUILT_IN.matcher(provider).matches()) {
                target.refuse(
                        name,
                        "the provider \"" + provider + "\" is not supported; move its clients to sasl, x509 or digest");
            }
            used |= provider.contains(".SASL");
        }
        String jaas = source.text(SourceSettings.JAAS);
        if (used || jaas != null) {
            target.setFile(
                    ConfigKey.JAAS,
                    jaas == null ? null : jaas.replaceFirst("^=?(file:(//)?)?", ""),
                    SourceSettings.JAAS,
                    "jaas.conf");
            target.note(
                    "SASL",
                    "the user super does not match other users' ACL entries; to exempt it from all ACLs,"
                            + " add sasl:super to access.super");
        }
        for (ConfigKey<Boolean> key : List.of(ConfigKey.REMOVE_HOST, ConfigKey.REMOVE_REALM)) {
            if (source.flag(key.name())) {
                target.set(key, true);
            }
        }
    }

    private void operators(List<String> required) {
        Map<String, String> schemes = new TreeMap<>(Map.of(
                "DigestAuthenticationProvider.superDigest", "digest", "X509AuthenticationProvider.superUser", "x509"));
        source.names("superUser(\\..*)?").forEach(name -> schemes.put(name, "sasl"));
        List<String> operators = new ArrayList<>();
        schemes.forEach((name, scheme) -> {
            String id = source.text(name);
            if (id != null && (required.isEmpty() || required.contains(scheme))) {
                operators.add(IdentityFormat.format(new Identity(scheme, id)));
            } else if (id != null) {
                target.note(
                        name,
                        "left out of access.super, because this super user could then connect without "
                                + String.join(" or ", required) + "; use the secret or operator.token instead");
            }
        });
        if (!operators.isEmpty()) {
            target.set(ConfigKey.SUPER, String.join(",", operators));
        }
    }
}
