package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.stream.Stream;

/**
 * What is logged of a session's password: a hash of it and of the user that opened the session, or else of its certificate, so
 * that nobody else can take it over, even with the password. Without either, the password alone must do: clients of ZooKeeper
 * only say who they are once they have a session.
 */
final class SessionKeys {
    private static final String CERTIFICATE = "x509";

    private SessionKeys() {}

    /** For a new session. @param semanticsVersion that every peer knows */
    static byte[] toOpen(byte[] password, List<Identity> who, int semanticsVersion) {
        return owners(who, semanticsVersion)
                .findFirst()
                .map(owner -> ofOwner(password, owner))
                .orElseGet(() -> ofPassword(password));
    }

    /** For a session that is there: one behind the other all that it may have, since nobody here knows who opened it. */
    static byte[] toAttach(byte[] password, List<Identity> who, int semanticsVersion) {
        ByteArrayOutputStream keys = new ByteArrayOutputStream();
        keys.writeBytes(ofPassword(password));
        owners(who, semanticsVersion).forEach(owner -> keys.writeBytes(ofOwner(password, owner)));
        return keys.toByteArray();
    }

    /**
     * Users first. Peers of earlier versions take one key only: there are no users before all know of them, even where that has
     * not been executed yet, but there are certificates.
     */
    private static Stream<Identity> owners(List<Identity> who, int semanticsVersion) {
        Stream<Identity> users = withScheme(who, Users.SCHEME);
        return semanticsVersion < SemanticsVersion.USERS ? users : Stream.concat(users, withScheme(who, CERTIFICATE));
    }

    private static Stream<Identity> withScheme(List<Identity> who, String scheme) {
        return who.stream().filter(identity -> identity.scheme().equals(scheme));
    }

    private static byte[] ofPassword(byte[] password) {
        return digest("SHA-256").digest(password);
    }

    /** Another algorithm, or a longer password could stand for a shorter one with an owner. */
    private static byte[] ofOwner(byte[] password, Identity owner) {
        MessageDigest digest = digest("SHA-512/256");
        digest.update((owner.scheme() + ":" + owner.id()).getBytes(StandardCharsets.UTF_8));
        digest.update((byte) 0); // which no name has
        return digest.digest(password);
    }

    private static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has " + algorithm, e);
        }
    }
}
