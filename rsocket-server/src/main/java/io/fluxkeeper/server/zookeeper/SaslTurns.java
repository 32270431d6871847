package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.server.front.Identities;
import io.fluxkeeper.server.zookeeper.sasl.SaslExchange;
import io.fluxkeeper.server.zookeeper.sasl.SaslStep;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client that proves its name by SASL, on the event loop of its connection. Until its token is answered nothing more is
 * read, so whatever comes behind it counts as asked by whoever it has proved to be.
 */
final class SaslTurns {
    private static final Logger LOG = LoggerFactory.getLogger(SaslTurns.class);

    private final EventLoop loop;
    private final Identities identities;
    private final SaslExchange exchange;

    private boolean busy;
    private byte @Nullable [] answer;

    SaslTurns(EventLoop loop, Identities identities, SaslExchange exchange) {
        this.loop = loop;
        this.identities = identities;
        this.exchange = exchange;
    }

    /** Whether a token has no answer yet. */
    boolean isBusy() {
        return busy;
    }

    /**
     * Has a token judged.
     *
     * @param judged told later whether the client may go on
     * @param rejected called instead if too many tokens are waiting
     */
    void take(byte @Nullable [] token, Consumer<Boolean> judged, Runnable rejected) {
        busy = true;
        exchange.take(
                token == null ? new byte[0] : token,
                step -> onLoop(() -> judged.accept(goesOn(step))),
                () -> onLoop(rejected));
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("an event loop has stopped, and its clients with it");
        }
    }

    private boolean goesOn(SaslStep step) {
        answer = step.answer();
        return !step.refused() && (step.proved() == null || identities.add(step.proved()));
    }

    /** Of the last token, which is done with. */
    byte @Nullable [] takeAnswer() {
        byte[] taken = answer;
        answer = null;
        busy = false;
        return taken;
    }
}
