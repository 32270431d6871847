package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.core.znode.CreateMode;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.util.retry.Retry;

/** Keeps an instance registered for as long as it runs: with an ephemeral znode, made anew in each session. */
public final class Member {
    private Member() {}

    /** Emits each znode it creates. Subscribe once, when the application starts. */
    public static Flux<String> register(FluxkeeperClient client, String name) {
        return client.sessionEvents()
                .ofType(SessionEvent.Opened.class)
                .concatMap(opened -> client.inSession(opened.session())
                        .at("/members")
                        .child(name)
                        .create(null, CreateMode.EPHEMERAL)
                        .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofSeconds(1))
                                .filter(RetryableException.class::isInstance))
                        .onErrorComplete(Member::isOverWithItsSession))
                .map(created -> created.path().value());
    }

    /** A write that timed out is still resent until its session ends, so there is no need to repeat it. */
    private static boolean isOverWithItsSession(Throwable failure) {
        return failure instanceof SessionExpiredException || failure instanceof OutcomeUnknownException;
    }
}
