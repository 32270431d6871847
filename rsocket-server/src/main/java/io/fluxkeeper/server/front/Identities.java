package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Identity;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The identities of a connection's client: its address, and everything that it has authenticated as. Confined to the
 * connection's event loop.
 */
public final class Identities {
    /**
     * The limit on identities per connection, far more than any real client needs. Each identity is kept for the life
     * of the connection and sent with each write.
     */
    static final int MAX = 100;

    /** How many times a connection may authenticate as a user. */
    static final int USERS_MAX = 10;

    private static final String DIGEST = "digest";
    private static final String IP = "ip";

    private final Operators operators;
    private final Set<Identity> authenticated = new LinkedHashSet<>();
    private final List<Credential> credentials = new ArrayList<>();

    /** The operator token that the client presented last; null if it presented none. */
    private byte @Nullable [] operatorToken;

    /** An immutable copy of the identities. Written on the event loop, read by any thread. */
    private volatile List<Identity> known;

    /**
     * Starts with the client's {@code ip} identity.
     *
     * @param address the socket's remote address; forwarding headers are ignored
     */
    public Identities(InetAddress address, Operators operators) {
        this.operators = operators;
        authenticated.add(new Identity(IP, address.getHostAddress()));
        known = List.copyOf(authenticated);
    }

    /** An immutable list of all identities. */
    public List<Identity> known() {
        return known;
    }

    /**
     * Authenticates the client with a credential.
     *
     * @param proof {@code NAME:PASSWORD} for the scheme {@code digest}; an operator token for {@code super}
     * @return false if the scheme is unknown or the credential is invalid
     */
    public boolean authenticate(String scheme, byte[] proof) {
        boolean valid = switch (scheme) {
            case IP -> true; // the constructor has already added the ip identity
            case DIGEST -> authenticateDigest(new String(proof, StandardCharsets.UTF_8));
            case "super" -> authenticateOperator(proof);
            default -> false;
        };
        known = List.copyOf(authenticated);
        return valid;
    }

    /** Tells a client what to check after {@link #authenticate} has failed. */
    public String failureMessage(String scheme) {
        if (scheme.equals(Identity.SUPER.scheme())) {
            return operators.hasSecret()
                    ? "wrong operator token; this peer has a secret, so connect with --secret and the ensemble's current secret"
                    : "wrong operator token; each peer has its own, so connect only to the peer whose data directory holds your "
                            + Operators.TOKEN_FILE;
        }
        return "authentication failed for the scheme " + scheme
                + "; use the scheme 'user' or 'digest' with NAME:PASSWORD,"
                + " or the scheme 'super' with this peer's operator token";
    }

    /**
     * Adds an identity that the protocol has authenticated itself, for example by SASL.
     *
     * @return false if the connection has too many identities
     */
    public boolean add(Identity identity) {
        boolean added = addWithRights(identity);
        known = List.copyOf(authenticated);
        return added;
    }

    /**
     * Adds the {@code x509} identity of a TLS client.
     *
     * @param subject the subject of the client's certificate, or null if it presented none
     */
    public void addCertificateSubject(@Nullable String subject) {
        if (subject != null) {
            boolean _ = add(new Identity("x509", subject)); // a subject too long for any ACL is ignored
        }
    }

    /**
     * Adds a user that {@link Authenticator} has authenticated.
     *
     * @return false if the connection has too many identities
     */
    boolean add(Credential credential) {
        boolean added = credentials.size() < USERS_MAX && add(credential.identity());
        if (added) {
            credentials.add(credential);
        }
        return added;
    }

    /** Whether a credential that the client authenticated with has since been revoked. */
    boolean isRevoked(RevocationWatcher accounts) {
        return credentials.stream().anyMatch(accounts::isRevoked);
    }

    /** Whether the client is an operator by the ensemble's secret. */
    boolean hasTokenOfSecret() {
        return operatorToken != null && !operators.isOwnToken(operatorToken);
    }

    private boolean authenticateOperator(byte[] token) {
        if (!operators.isToken(token)) {
            return false;
        }
        operatorToken = token;
        return addWithinLimit(Identity.SUPER);
    }

    private boolean authenticateDigest(String userAndPassword) {
        String user = userAndPassword.split(":", 2)[0];
        return addWithRights(new Identity(DIGEST, user + ":" + digest(userAndPassword)));
    }

    private boolean addWithRights(Identity identity) {
        if (identity.scheme().length() + identity.id().length() > Operation.ACL_CHARACTERS_MAX) {
            // The identity is too long to match any ACL, and keeping it would enlarge every write.
            return false;
        }
        return addWithinLimit(identity) && (!operators.include(identity) || addWithinLimit(Identity.SUPER));
    }

    private boolean addWithinLimit(Identity identity) {
        return authenticated.contains(identity) || authenticated.size() < MAX && authenticated.add(identity);
    }

    /**
     * Hashes a credential as ZooKeeper's {@code digest} scheme does. The hash must be SHA-1, because clients compute it
     * too.
     */
    private static String digest(String userAndPassword) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-1").digest(userAndPassword.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
