package io.fluxkeeper.client;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.connection.Credential;
import io.fluxkeeper.client.session.CallObserver;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.link.tls.ClientTls;
import io.fluxkeeper.link.tls.PinnedLogin;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client's validated options. {@link FluxkeeperClientBuilder} describes each of them.
 *
 * @param session whether the client has a session
 * @param requestTimeout zero for no limit
 * @param lasting whether the client opens a new session after session expiry
 * @param credentials the credentials sent to each peer that the client connects to
 * @param tls null for plaintext
 * @param observer null for none
 * @param learnsPeers whether the client also tries peer addresses discovered from the ensemble
 */
public record ClientOptions(
        List<Address> addresses,
        boolean session,
        Duration sessionTimeout,
        Duration connectTimeout,
        Duration requestTimeout,
        Duration retryDelayMin,
        Duration retryDelayMax,
        Duration keepAlive,
        Duration keepAliveTimeout,
        int pendingWritesMax,
        int pendingReadsMax,
        boolean lasting,
        List<Credential> credentials,
        @Nullable ClientTls tls,
        @Nullable CallObserver observer,
        boolean learnsPeers) {
    /** The upper bound of durations: one year, which safely fits in a {@code long} of nanoseconds. */
    private static final Duration DURATION_MAX = Duration.ofDays(365);

    public ClientOptions {
        addresses = List.copyOf(addresses);
        credentials = List.copyOf(credentials);
        require(!addresses.isEmpty(), "addresses must not be empty");
        require(addresses.stream().distinct().count() == addresses.size(), "addresses must not contain duplicates");
        positive("sessionTimeout", sessionTimeout);
        require(
                sessionTimeout.toMillis() >= 1 && sessionTimeout.toMillis() <= Integer.MAX_VALUE,
                "sessionTimeout must be 1 ms to 24 days, not " + sessionTimeout);
        positive("connectTimeout", connectTimeout);
        require(
                !requestTimeout.isNegative() && requestTimeout.compareTo(DURATION_MAX) <= 0,
                "requestTimeout must be between zero (no limit) and 365 days, not " + requestTimeout);
        positive("retryDelayMin", retryDelayMin);
        positive("retryDelayMax", retryDelayMax);
        require(
                retryDelayMax.compareTo(retryDelayMin) >= 0,
                "retryDelayMax (" + retryDelayMax + ") must be at least retryDelayMin (" + retryDelayMin + ")");
        positive("keepAlive", keepAlive);
        positive("keepAliveTimeout", keepAliveTimeout);
        require(
                keepAliveTimeout.compareTo(keepAlive) > 0,
                "keepAliveTimeout (" + keepAliveTimeout + ") must exceed keepAlive (" + keepAlive + ")");
        require(pendingWritesMax >= 1, "pendingWritesMax must be 1 or more, not " + pendingWritesMax);
        require(pendingReadsMax >= 1, "pendingReadsMax must be 1 or more, not " + pendingReadsMax);
    }

    /** Creates options for a client that closes when its session expires. */
    public ClientOptions(
            List<Address> addresses,
            boolean session,
            Duration sessionTimeout,
            Duration connectTimeout,
            Duration requestTimeout,
            Duration retryDelayMin,
            Duration retryDelayMax,
            Duration keepAlive,
            Duration keepAliveTimeout,
            int pendingWritesMax,
            int pendingReadsMax) {
        this(
                addresses,
                session,
                sessionTimeout,
                connectTimeout,
                requestTimeout,
                retryDelayMin,
                retryDelayMax,
                keepAlive,
                keepAliveTimeout,
                pendingWritesMax,
                pendingReadsMax,
                false,
                List.of(),
                null,
                null,
                true);
    }

    /** Returns the last known values of the credentials. */
    public List<ClientRequest.Authenticate> proofs() {
        return credentials.stream()
                .flatMap(credential -> Stream.ofNullable(credential.latest()))
                .toList();
    }

    /** Returns the token or secret among the credentials, or null. */
    public @Nullable PinnedLogin pinnedLogin() {
        return credentials.stream()
                .flatMap(credential -> Stream.ofNullable(credential.pinned()))
                .findFirst()
                .orElse(null);
    }

    /** Returns the options of the read-only connection that a client with these options uses for stale reads. */
    public ClientOptions forStaleReads() {
        return new ClientOptions(
                addresses,
                false,
                sessionTimeout,
                connectTimeout,
                requestTimeout,
                retryDelayMin,
                retryDelayMax,
                keepAlive,
                keepAliveTimeout,
                pendingWritesMax,
                pendingReadsMax,
                false,
                credentials,
                tls,
                null,
                false);
    }

    /** @throws IllegalArgumentException unless the value is positive and at most 365 days */
    static void positive(String name, Duration value) {
        require(
                !value.isNegative() && !value.isZero() && value.compareTo(DURATION_MAX) <= 0,
                name + " must be positive and at most 365 days, not " + value);
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }
}
