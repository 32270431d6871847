package io.fluxkeeper.server.zookeeper.sasl;

import java.util.Map;
import java.util.UUID;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** Users with passwords, which they prove to know by DIGEST-MD5. */
final class DigestUsers implements SaslMechanism {
    /** ZooKeeper's clients insist on both. */
    private static final String SERVICE = "zookeeper";

    private static final String HOST = "zk-sasl-md5";

    private final Map<String, String> passwords;

    /** Stands in for the password of an unknown user, who is then refused as late as a known one. */
    private final String unguessable = UUID.randomUUID().toString();

    DigestUsers(Map<String, String> passwords) {
        this.passwords = Map.copyOf(passwords);
    }

    @Override
    public SaslServer begin(CallbackHandler questions) throws SaslException {
        SaslServer server = Sasl.createSaslServer("DIGEST-MD5", SERVICE, HOST, Map.of(), questions);
        if (server == null) {
            throw new SaslException("this Java has no DIGEST-MD5");
        }
        return server;
    }

    @Override
    public char[] passwordOf(String user) {
        return passwords.getOrDefault(user, unguessable).toCharArray();
    }

    @Override
    public @Nullable String listedNameOf(String proved) {
        return passwords.containsKey(proved) ? proved : null;
    }

    /** The JDK's own words may repeat what the client sent. */
    @Override
    public String whyRefused(SaslException refused) {
        return "there is no such user, or the password is another";
    }
}
