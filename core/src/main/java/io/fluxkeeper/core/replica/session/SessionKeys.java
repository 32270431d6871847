package io.fluxkeeper.core.replica.session;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Derives the key that is logged in place of a session's password. The key is a hash of the password and the session's
 * owner, so nobody else can take the session over even with the password. The owner is the user that opened the session
 * or, without a user, the client certificate. A session may have no owner, for example because a ZooKeeper client
 * authenticates only after opening its session. The key is then a hash of the password alone.
 */
public final class SessionKeys {
    private static final String CERTIFICATE = "x509";

    private SessionKeys() {}

    /** Derives the key (password hash) that is logged for a new session. */
    public static byte[] keyForOpen(byte[] password, List<Identity> identities) {
        return owners(identities)
                .findFirst()
                .map(owner -> ofOwner(password, owner))
                .orElseGet(() -> ofPassword(password));
    }

    /**
     * Returns the concatenated candidate keys (password hashes) for attaching an existing session. This peer does not
     * know who owns the session, so there is one key for the password alone and one for each identity that could be the
     * owner.
     */
    public static byte[] keysForAttach(byte[] password, List<Identity> identities) {
        ByteArrayOutputStream keys = new ByteArrayOutputStream();
        keys.writeBytes(ofPassword(password));
        owners(identities).forEach(owner -> keys.writeBytes(ofOwner(password, owner)));
        return keys.toByteArray();
    }

    /** Like {@link #keysForAttach}, but also accepts ZooKeeper's password for a session that was taken over. */
    public static byte[] keysAtZooKeeperPort(SessionId session, byte[] password, List<Identity> identities) {
        byte[] takenOver = ZooKeeperSessions.keyFor(session, password);
        return takenOver != null ? takenOver : keysForAttach(password, identities);
    }

    /** The identities that may own a session, users first. */
    private static Stream<Identity> owners(List<Identity> identities) {
        return Stream.concat(withScheme(identities, Users.SCHEME), withScheme(identities, CERTIFICATE));
    }

    private static Stream<Identity> withScheme(List<Identity> identities, String scheme) {
        return identities.stream().filter(identity -> identity.scheme().equals(scheme));
    }

    private static byte[] ofPassword(byte[] password) {
        return digest("SHA-256").digest(password);
    }

    /**
     * Derives the key of a session that has an owner. The hash algorithm differs from that of {@link #ofPassword}, so
     * that a crafted password cannot produce the same key.
     */
    private static byte[] ofOwner(byte[] password, Identity owner) {
        MessageDigest digest = digest("SHA-512/256");
        digest.update((owner.scheme() + ":" + owner.id()).getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0); // a separator that no name contains
        return digest.digest(password);
    }

    private static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("the JVM lacks the required algorithm " + algorithm, e);
        }
    }
}
