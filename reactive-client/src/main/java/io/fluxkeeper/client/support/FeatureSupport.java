package io.fluxkeeper.client.support;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/** What a client has learned by trying one feature that older ensembles reject. Thread-safe. */
public final class FeatureSupport {
    /** How long the client assumes that an ensemble still lacks the feature. */
    public static final Duration RECHECK_INTERVAL = Duration.ofSeconds(30);

    private volatile boolean confirmed;
    private volatile @Nullable Long rejectedNanos;

    /** Whether the failure may mean that the peer or the semantics version is too old for a request. */
    public static boolean isRejection(Throwable failure) {
        return failure instanceof BadRequestException rejected
                && rejected.code() != ErrorCode.TOO_LARGE
                && rejected.code() != ErrorCode.REPLY_TOO_LARGE
                && rejected.code() != ErrorCode.BAD_ARGUMENTS;
    }

    public boolean isConfirmed() {
        return confirmed;
    }

    public boolean isMissing() {
        Long rejected = rejectedNanos;
        return rejected != null && now() - rejected < RECHECK_INTERVAL.toNanos();
    }

    public void confirm() {
        if (!confirmed) {
            rejectedNanos = null;
            confirmed = true;
        }
    }

    public void markMissing() {
        confirmed = false;
        rejectedNanos = now();
    }

    /** The time in nanoseconds, on the clock that a simulation replaces. */
    public static long now() {
        return Schedulers.parallel().now(TimeUnit.NANOSECONDS);
    }
}
