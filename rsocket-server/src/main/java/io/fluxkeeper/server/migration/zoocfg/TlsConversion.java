package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.link.tls.Password;
import io.fluxkeeper.server.config.ConfigKey;
import java.nio.file.Path;
import java.util.List;

/**
 * Converts the TLS settings. Clients and peers keep separate key and trust stores, so that a client's CA cannot certify
 * a peer.
 */
record TlsConversion(SourceSettings source, ConvertedConfig target) {
    /** Call after the ports have been converted. */
    void convertClients() {
        boolean unified = source.flag("client.portUnification");
        boolean secure = source.number("secureClientPort", -1) > 0;
        if (!secure && !unified) {
            return;
        }
        target.set(ConfigKey.TLS_CLIENTS, "required");
        if (unified || target.literals.has(ConfigKey.ZOOKEEPER_ADDRESS)) {
            target.set(ConfigKey.ZOOKEEPER_PORT_TLS, unified ? "both" : "off");
        }
        store("ssl.keyStore", ConfigKey.TLS_CERTIFICATE, ConfigKey.TLS_KEY_PASSWORD, "peer.pem");
        String clientAuth = source.choice("ssl.clientAuth", "need", "want", "none");
        target.set(ConfigKey.TLS_CLIENT_CERTIFICATES, clientAuth.equals("need") ? "required" : "optional");
        if (!clientAuth.equals("none")) { // without a CA, no client gets an x509 identity
            store("ssl.trustStore", ConfigKey.TLS_CA, ConfigKey.TLS_CA_PASSWORD, "ca.pem");
        }
        boolean onlyOld = source.text("ssl.protocol", "").equals("TLSv1.2");
        if (onlyOld) {
            target.set(ConfigKey.ZOOKEEPER_TLS_PROTOCOLS, "TLSv1.2");
        }
        convertSupportedItems("ssl.enabledProtocols", ConfigKey.ZOOKEEPER_TLS_PROTOCOLS);
        convertSupportedItems("ssl.ciphersuites", ConfigKey.ZOOKEEPER_CIPHER_SUITES);
        refuseCustomChecks("ssl.");
        if (source.flag("ssl.clientHostnameVerification")) {
            target.refuse(
                    "ssl.clientHostnameVerification",
                    "clients' host names are not verified; use ACLs or a firewall, and remove the key");
        }
    }

    void convertPeers() {
        boolean unified = source.flag("portUnification");
        boolean tls = source.flag("sslQuorum");
        boolean sasl = source.flag("quorum.auth.serverRequireSasl");
        boolean certified = tls
                && !unified
                && source.choice("ssl.quorum.clientAuth", "need", "want", "none")
                        .equals("need");
        if (sasl && !certified) {
            target.refuse(
                    "quorum.auth.serverRequireSasl",
                    "peers authenticate only with certificates; in a copy of zoo.cfg, set"
                            + " sslQuorum=true, portUnification=false, ssl.quorum.clientAuth=need and the ssl.quorum stores");
        }
        if (!tls && !unified) {
            return;
        }
        // portUnification lets servers change to TLS one by one, but the peers all start with it.
        target.set(ConfigKey.TLS_PEERS, "required");
        store("ssl.quorum.keyStore", ConfigKey.TLS_PEER_CERTIFICATE, ConfigKey.TLS_PEER_KEY_PASSWORD, "peer.pem");
        store("ssl.quorum.trustStore", ConfigKey.TLS_PEER_CA, ConfigKey.TLS_PEER_CA_PASSWORD, "ca.pem");
        refuseCustomChecks("ssl.quorum.");
        target.note(
                "tls.peers",
                "each peer's certificate must list that peer's host (from the ensemble key) as a subject"
                        + " alternative name"
                        + (sasl
                                ? ". The certificate replaces the SASL credential: anyone who can get such a"
                                        + " certificate can join"
                                : ""));
    }

    private void store(String prefix, ConfigKey<Path> file, ConfigKey<String> password, String standIn) {
        String location = source.text(prefix + ".location");
        target.setFile(file, location, prefix + ".location", standIn);
        String type = source.text(prefix + ".type", location != null && location.endsWith(".bcfks") ? "BCFKS" : "PEM");
        if (!type.matches("(?i)PEM|JKS|PKCS12")) {
            target.refuse(
                    prefix + ".type",
                    type + " is not supported; convert the store to PKCS12 with keytool -importkeystore");
        }
        String text = source.text(prefix + ".password");
        String path = source.text(prefix + ".passwordPath");
        if (path != null) {
            target.set(password, "file:" + path);
        } else if (text != null) {
            target.set(password, Password.parse(text).text().equals(text) ? text : "pass:" + text);
            target.note(prefix + ".password", "copied; make this file readable only by the user that runs the peer");
        }
    }

    /** Converts a list setting, and replaces each unsupported item with an explanatory comment. */
    private void convertSupportedItems(String name, ConfigKey<List<String>> key) {
        List<String> all = source.list(name);
        List<String> supported =
                all.stream().filter(item -> ConvertedConfig.accepts(key, item)).toList();
        all.stream()
                .filter(item -> !supported.contains(item))
                .forEach(item -> target.note(name, item + " is not supported"));
        if (!supported.isEmpty()) {
            target.set(key, String.join(",", supported));
        } else if (!all.isEmpty()) {
            target.refuse(name, "none of " + all + " is supported; use " + key.allowed());
        }
    }

    private void refuseCustomChecks(String prefix) {
        for (String name : List.of(prefix + "crl", prefix + "ocsp", "com.sun.net.ssl.checkRevocation")) {
            if (source.flag(name)) {
                target.refuse(
                        name,
                        "revocation is not checked, so revoked certificates would be accepted; change to a CA"
                                + " that has revoked no certificates, and remove the key");
            }
        }
        if (source.text(prefix + "context.supplier.class") != null) {
            target.refuse(
                    prefix + "context.supplier.class", "custom classes are not supported; use key and trust stores");
        }
    }
}
