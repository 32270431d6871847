package io.fluxkeeper.core.znode;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A user's credentials. The user's znode stores one line for the password and one for each token.
 *
 * <pre>
 * password pbkdf2-sha256 ITERATIONS SALT HASH
 * token NAME HASH
 * </pre>
 *
 * @param password null if the user has only tokens
 * @param tokens the base64 SHA-256 hash of each token, by token name
 */
public record Account(@Nullable PasswordHash password, SortedMap<String, String> tokens) {
    /** The maximum number of tokens per user. Every authentication checks all of the user's tokens. */
    public static final int TOKENS_MAX = 100;

    private static final String PASSWORD = "password";
    private static final String PBKDF2 = "pbkdf2-sha256";
    private static final String TOKEN = "token";

    public Account {
        if (tokens.size() > TOKENS_MAX) {
            throw new IllegalArgumentException("a user can have at most " + TOKENS_MAX + " tokens");
        }
        tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
    }

    public Account withPassword(PasswordHash other) {
        return new Account(other, tokens);
    }

    /** Returns a copy in which the named token is added or replaced, or removed if {@code token} is null. */
    public Account withToken(String name, @Nullable String token) {
        SortedMap<String, String> changed = new TreeMap<>(tokens);
        if (token == null) {
            changed.remove(name);
        } else {
            changed.put(name, hashOf(token));
        }
        return new Account(password, changed);
    }

    /** Returns the stored hash of the token, or null if the token does not belong to this user. */
    public @Nullable String tokenHash(String token) {
        String hash = hashOf(token);
        return tokens.containsValue(hash) ? hash : null;
    }

    /** Returns the stored hash of the password; empty if there is none. Each change gives another, because the salt is new. */
    public String passwordHash() {
        return password == null ? "" : Base64.getEncoder().encodeToString(password.hash());
    }

    /** Returns the stored hashes of the tokens and the password. A credential is valid for as long as its hash is among them. */
    public Set<String> hashes() {
        Set<String> hashes = new HashSet<>(tokens.values());
        if (password != null) {
            hashes.add(passwordHash());
        }
        return hashes;
    }

    public byte[] toBytes() {
        StringBuilder text = new StringBuilder();
        Base64.Encoder base64 = Base64.getEncoder();
        if (password != null) {
            text.append(PASSWORD + " " + PBKDF2 + " ")
                    .append(password.iterations())
                    .append(' ')
                    .append(base64.encodeToString(password.salt()))
                    .append(' ')
                    .append(base64.encodeToString(password.hash()))
                    .append('\n');
        }
        tokens.forEach((name, hash) ->
                text.append(TOKEN + " ").append(name).append(' ').append(hash).append('\n'));
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IllegalArgumentException if the data is not a valid account */
    public static Account of(byte @Nullable [] data) {
        PasswordHash password = null;
        SortedMap<String, String> tokens = new TreeMap<>();
        String text = data == null ? "" : new String(data, StandardCharsets.UTF_8);
        for (String line : text.lines().toList()) {
            String[] fields = line.split(" ", -1);
            if (fields.length == 5 && fields[0].equals(PASSWORD) && fields[1].equals(PBKDF2) && password == null) {
                password = new PasswordHash(Integer.parseInt(fields[2]), base64(fields[3]), base64(fields[4]));
            } else if (fields.length == 3 && fields[0].equals(TOKEN) && Users.validateName(fields[1]) == null) {
                tokens.put(fields[1], fields[2]);
            } else {
                throw new IllegalArgumentException("each line of an account must be `" + PASSWORD + " " + PBKDF2
                        + " ITERATIONS SALT HASH` or `" + TOKEN + " NAME HASH`");
            }
        }
        return new Account(password, tokens);
    }

    private static byte[] base64(String text) {
        return Base64.getDecoder().decode(text);
    }

    /**
     * Returns the token's SHA-256 hash in base64. A fast hash is sufficient, because tokens are too long and random to
     * brute-force.
     */
    private static String hashOf(String token) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
            return Base64.getEncoder().encodeToString(hash);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
