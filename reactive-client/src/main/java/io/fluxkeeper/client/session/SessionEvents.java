package io.fluxkeeper.client.session;

import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.core.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * Publishes session events. Only the latest session is retained. A slow subscriber therefore gets {@code Lost} for the
 * last session it saw and then {@code Opened} for the current session, but no events for the sessions in between.
 * Updated only on the client's event loop.
 */
final class SessionEvents {
    /**
     * @param session the current session, or null
     * @param whyNone why the last session ended; null while a session is open
     */
    private record CurrentSession(@Nullable SessionId session, SessionEvent.@Nullable Reason whyNone) {}

    private final Sinks.Many<CurrentSession> present = Sinks.many().replay().latest();

    void opened(SessionId session) {
        present.tryEmitNext(new CurrentSession(session, null));
    }

    void lost(SessionEvent.Reason why) {
        present.tryEmitNext(new CurrentSession(null, why));
    }

    /** Completes the stream; no further session will be opened. */
    void complete() {
        present.tryEmitComplete();
    }

    /** Streams the session events, starting with the current session. Thread-safe. */
    Flux<SessionEvent> events() {
        return Flux.defer(() -> {
            SubscriberView view = new SubscriberView();
            return present.asFlux().onBackpressureLatest().concatMapIterable(view::of, 1);
        });
    }

    /** Tracks which sessions one subscriber has been notified of. */
    private static final class SubscriberView {
        private @Nullable SessionId session;
        private @Nullable SessionId previous;

        List<SessionEvent> of(CurrentSession next) {
            List<SessionEvent> pending = new ArrayList<>(2);
            SessionId known = session;
            if (known != null && !known.equals(next.session)) {
                pending.add(new SessionEvent.Lost(
                        known, next.whyNone == null ? SessionEvent.Reason.EXPIRED : next.whyNone));
                previous = known;
                session = null;
            }
            if (next.session != null && session == null) {
                pending.add(new SessionEvent.Opened(next.session, previous));
                session = next.session;
            }
            return pending;
        }
    }
}
