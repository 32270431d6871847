package io.fluxkeeper.server.zookeeper.sasl;

import io.fluxkeeper.core.protocol.LogSanitizer;
import io.fluxkeeper.core.znode.Identity;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The SASL exchange with one client. A connection has at most one exchange, which evaluates one token at a time. */
public final class SaslExchange {
    private static final Logger LOG = LoggerFactory.getLogger(SaslExchange.class);

    /** The limit on tokens per exchange, more than twice what any supported mechanism needs. */
    static final int TOKENS_MAX = 8;

    /**
     * The maximum size of a SASL token. It allows for Kerberos tickets from Windows domains, which can be 48,000 bytes
     * long.
     */
    static final int TOKEN_BYTES_MAX = 64 << 10;

    private static final int LOGGED_CHARS_MAX = 200;

    private final SaslService service;
    private final SaslMechanism mechanism;
    private final InetSocketAddress client;

    // These fields are accessed only on the SaslService thread, which evaluates one token at a time.
    private @Nullable SaslServer server;
    private int tokens;
    private boolean finished;
    private String claimed = "";

    SaslExchange(SaslService service, SaslMechanism mechanism, InetSocketAddress client) {
        this.service = service;
        this.mechanism = mechanism;
        this.client = client;
    }

    /**
     * Evaluates a token on the SASL thread. The caller must wait for the result before passing the next token.
     *
     * @param answered receives the result, on the SASL thread
     * @param rejected called instead of {@code answered}, on any thread, if too many tokens are queued
     */
    public void evaluate(byte[] token, Consumer<SaslStep> answered, Runnable rejected) {
        service.execute(client.getAddress(), token.length, () -> answered.accept(step(token)), rejected);
    }

    SaslStep step(byte[] token) {
        tokens++;
        if (finished || tokens > TOKENS_MAX || token.length > TOKEN_BYTES_MAX) {
            return reject(
                    finished
                            ? "the client sent a token after the SASL exchange had already finished"
                            : "the client sent more than " + TOKENS_MAX + " SASL tokens, or a token of more than "
                                    + TOKEN_BYTES_MAX + " bytes");
        }
        try {
            SaslServer saslServer = server == null ? mechanism.begin(this::handleCallbacks) : server;
            server = saslServer;
            byte[] answer = saslServer.evaluateResponse(token);
            return saslServer.isComplete()
                    ? succeed(saslServer.getAuthorizationID(), answer)
                    : new SaslStep(false, answer, null);
        } catch (SaslException failure) {
            return reject(mechanism.describeFailure(failure));
        } catch (RuntimeException malformed) { // the JDK's mechanisms do not validate their input
            return reject("the client sent a malformed token");
        }
    }

    private SaslStep succeed(String name, byte @Nullable [] answer) {
        end();
        LOG.info("the client at {} authenticated as sasl:{}", client, LogSanitizer.sanitize(name, LOGGED_CHARS_MAX));
        return new SaslStep(false, answer, new Identity("sasl", name));
    }

    private SaslStep reject(String why) {
        end();
        String name = claimed.isEmpty() ? "" : " as sasl:" + LogSanitizer.sanitize(claimed, LOGGED_CHARS_MAX);
        LOG.warn(
                "the client at {} failed SASL authentication{}: {}",
                client,
                name,
                LogSanitizer.sanitize(why, LOGGED_CHARS_MAX));
        return SaslStep.REFUSED;
    }

    private void end() {
        finished = true;
        SaslServer ended = server;
        server = null;
        if (ended != null) {
            try {
                ended.dispose();
            } catch (SaslException disposeFailure) {
                LOG.debug("could not dispose of the SASL server", disposeFailure);
            }
        }
    }

    /** Answers the JDK's callbacks about the client. */
    private void handleCallbacks(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                claimed = name.getDefaultName();
                name.setName(claimed);
            } else if (callback instanceof PasswordCallback password) {
                password.setPassword(mechanism.passwordOf(claimed));
            } else if (callback instanceof RealmCallback realm) {
                realm.setText(realm.getDefaultText());
            } else if (callback instanceof AuthorizeCallback allowed) {
                authorize(allowed);
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    /** Authorizes the authenticated name only. A different authorization id from the client is ignored. */
    private void authorize(AuthorizeCallback allowed) {
        claimed = allowed.getAuthenticationID();
        String aclName = mechanism.aclNameOf(claimed);
        allowed.setAuthorized(aclName != null);
        allowed.setAuthorizedID(aclName);
    }
}
