package io.fluxkeeper.client.watch;

import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/** Describes a watch or an observation, so that it can be resumed from any position. */
public sealed interface StreamSpec {
    Routes.Route<? extends ClientRequest, WatchItem> route();

    ZnodePath path();

    /**
     * The position at which the stream starts. If null, a watch starts with the next change, and an observation starts
     * with the current state.
     */
    @Nullable ChangePosition from();

    /** Whether newer events may replace older ones of the same path. */
    boolean conflated();

    /**
     * Builds the request that resumes at the position.
     *
     * @param shown if a full-state transfer was interrupted, the last znode that it delivered; otherwise null
     */
    ClientRequest.StreamRequest request(
            @Nullable ChangePosition position,
            @Nullable ZnodePath shown,
            @Nullable SessionId session,
            @Nullable Zxid atLeast);

    /** A watch, which streams changes. */
    record Watched(WatchSpec spec, Runnable onStart) implements StreamSpec {
        @Override
        public Routes.Route<? extends ClientRequest, WatchItem> route() {
            return Routes.WATCH;
        }

        @Override
        public ZnodePath path() {
            return spec.path();
        }

        @Override
        public @Nullable ChangePosition from() {
            return spec.from();
        }

        @Override
        public boolean conflated() {
            return spec.conflated();
        }

        @Override
        public ClientRequest.StreamRequest request(
                @Nullable ChangePosition position,
                @Nullable ZnodePath shown,
                @Nullable SessionId session,
                @Nullable Zxid atLeast) {
            return new ClientRequest.Watch(
                    spec.path(),
                    spec.scope(),
                    spec.depth(),
                    spec.types(),
                    position,
                    shown,
                    spec.withData(),
                    spec.withStat(),
                    session,
                    atLeast);
        }
    }

    /** An observation, which streams the current state and then changes. */
    record Observed(ObserveSpec spec) implements StreamSpec {
        @Override
        public Routes.Route<? extends ClientRequest, WatchItem> route() {
            return Routes.OBSERVE;
        }

        @Override
        public ZnodePath path() {
            return spec.path();
        }

        @Override
        public @Nullable ChangePosition from() {
            return null;
        }

        @Override
        public boolean conflated() {
            return false;
        }

        @Override
        public ClientRequest.StreamRequest request(
                @Nullable ChangePosition position,
                @Nullable ZnodePath shown,
                @Nullable SessionId session,
                @Nullable Zxid atLeast) {
            return new ClientRequest.Observe(
                    spec.path(), spec.depth(), position, shown, spec.withData(), session, atLeast);
        }
    }
}
