package io.fluxkeeper.server.zookeeper.sasl;

import java.util.Map;
import java.util.UUID;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** Authenticates users with passwords by DIGEST-MD5. */
final class DigestUsers implements SaslMechanism {
    /** ZooKeeper clients require exactly this service name and host name. */
    private static final String SERVICE = "zookeeper";

    private static final String HOST = "zk-sasl-md5";

    private final Map<String, String> passwords;

    /**
     * A random password that is assigned to every unknown user. An unknown user then fails at the same step as a known
     * user with a wrong password, so a client cannot tell which user names exist.
     */
    private final String unguessable = UUID.randomUUID().toString();

    DigestUsers(Map<String, String> passwords) {
        this.passwords = Map.copyOf(passwords);
    }

    @Override
    public SaslServer begin(CallbackHandler callbacks) throws SaslException {
        SaslServer server = Sasl.createSaslServer("DIGEST-MD5", SERVICE, HOST, Map.of(), callbacks);
        if (server == null) {
            throw new SaslException("this JVM does not support DIGEST-MD5");
        }
        return server;
    }

    @Override
    public char[] passwordOf(String user) {
        return passwords.getOrDefault(user, unguessable).toCharArray();
    }

    @Override
    public @Nullable String aclNameOf(String authenticated) {
        return passwords.containsKey(authenticated) ? authenticated : null;
    }

    /** Returns a fixed text, because the JDK's message may repeat what the client sent. */
    @Override
    public String describeFailure(SaslException refused) {
        return "unknown user or wrong password";
    }
}
