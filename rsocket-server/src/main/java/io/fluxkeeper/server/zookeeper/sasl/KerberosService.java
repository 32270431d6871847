package io.fluxkeeper.server.zookeeper.sasl;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KeyTab;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.ietf.jgss.GSSException;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients by their Kerberos tickets. The keytab is enough to verify a ticket, so this peer never contacts
 * the KDC and can start without it. Keys added to the keytab take effect immediately.
 */
final class KerberosService implements SaslMechanism {
    private final Subject self;
    private final String service;
    private final KerberosNames names;

    /**
     * Creates the mechanism for this peer's keys.
     *
     * @param principal this peer's service principal, such as {@code zookeeper/host1@REALM}
     */
    KerberosService(KerberosPrincipal principal, KeyTab keys, KerberosNames names) {
        this.self = new Subject(true, Set.of(principal), Set.of(), Set.of(keys));
        this.service = principal.getName().split("/", 2)[0];
        this.names = names;
    }

    @Override
    public SaslServer begin(CallbackHandler callbacks) throws SaslException {
        // Pass null as the host name, because the JDK would otherwise look the name up. The name is not needed to
        // select keys, since this peer has the keys of only one principal.
        Callable<@Nullable SaslServer> create =
                () -> Sasl.createSaslServer("GSSAPI", service, null, Map.of(), callbacks);
        SaslServer server;
        try {
            server = Subject.callAs(self, create);
        } catch (CompletionException failure) {
            throw new SaslException("the Kerberos keys in this peer's keytab cannot be used", failure.getCause());
        }
        if (server == null) {
            throw new SaslException("this JVM does not support GSSAPI");
        }
        return server;
    }

    @Override
    public char @Nullable [] passwordOf(String user) {
        return null;
    }

    @Override
    public @Nullable String aclNameOf(String authenticated) {
        return names.aclName(authenticated);
    }

    /**
     * Returns the Kerberos error message, if there is one. These messages are safe to log: they mention clocks, keys
     * and encryption types, but never the contents of a ticket.
     */
    @Override
    public String describeFailure(SaslException refused) {
        for (Throwable cause = refused; cause != null; cause = cause.getCause()) {
            if (cause instanceof GSSException) {
                return String.valueOf(cause.getMessage());
            }
        }
        return "the client's principal name is not allowed, or the client does not use GSSAPI";
    }
}
