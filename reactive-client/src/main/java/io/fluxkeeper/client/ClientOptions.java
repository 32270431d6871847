package io.fluxkeeper.client;

import io.fluxkeeper.client.connection.Address;
import io.fluxkeeper.client.session.CallObserver;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.link.tls.ClientTls;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of a client, validated; {@link FluxkeeperClientBuilder} describes each.
 *
 * @param session whether the client has a session
 * @param requestTimeout zero for no limit
 * @param lasting whether another session is opened when one has expired
 * @param proofs who the client is, told to each peer that it connects to
 * @param tls null for none
 * @param observer null for none
 * @param learnsPeers whether it also tries the addresses that the ensemble names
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
        List<ClientRequest.Authenticate> proofs,
        @Nullable ClientTls tls,
        @Nullable CallObserver observer,
        boolean learnsPeers) {
    /** A year: far from what nanoseconds can count. */
    private static final Duration DURATION_MAX = Duration.ofDays(365);

    public ClientOptions {
        addresses = List.copyOf(addresses);
        proofs = List.copyOf(proofs);
        require(!addresses.isEmpty(), "addresses: at least one is needed");
        require(addresses.stream().distinct().count() == addresses.size(), "addresses: one is listed twice");
        positive("sessionTimeout", sessionTimeout);
        require(
                sessionTimeout.toMillis() >= 1 && sessionTimeout.toMillis() <= Integer.MAX_VALUE,
                "sessionTimeout is 1 ms to 24 days, not " + sessionTimeout);
        positive("connectTimeout", connectTimeout);
        require(
                !requestTimeout.isNegative() && requestTimeout.compareTo(DURATION_MAX) <= 0,
                "requestTimeout is zero (no bound) to 365 days, not " + requestTimeout);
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
        require(pendingWritesMax >= 1, "pendingWritesMax is 1 or more, not " + pendingWritesMax);
        require(pendingReadsMax >= 1, "pendingReadsMax is 1 or more, not " + pendingReadsMax);
    }

    /** Those of a client that ends with its session. */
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

    /** @throws IllegalArgumentException if that is no time to wait for something */
    static void positive(String name, Duration value) {
        require(
                !value.isNegative() && !value.isZero() && value.compareTo(DURATION_MAX) <= 0,
                name + " is longer than zero, and 365 days at most, not " + value);
    }

    private static void require(boolean holds, String sentence) {
        if (!holds) {
            throw new IllegalArgumentException(sentence);
        }
    }
}
