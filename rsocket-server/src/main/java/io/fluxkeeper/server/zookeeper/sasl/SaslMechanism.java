package io.fluxkeeper.server.zookeeper.sasl;

import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/** A SASL mechanism, with the passwords or keys that this peer needs for it. */
interface SaslMechanism {
    /**
     * Creates the JDK's server for an exchange with one client.
     *
     * @param callbacks answers the JDK's callbacks about that client
     */
    SaslServer begin(CallbackHandler callbacks) throws SaslException;

    /** The user's password, or null if the user is unknown or the mechanism does not use passwords. */
    char @Nullable [] passwordOf(String user);

    /** Maps an authenticated name to the name used in ACLs. Returns null if the name is not allowed. */
    @Nullable String aclNameOf(String authenticated);

    /** Describes a failure for the log, without revealing any part of the credential. */
    String describeFailure(SaslException refused);
}
