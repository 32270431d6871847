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
 * Drives a client's SASL authentication on the connection's event loop. The connection reads no input until each token
 * has been answered, so that later requests run with the authenticated identity.
 */
final class SaslHandshake {
    private static final Logger LOG = LoggerFactory.getLogger(SaslHandshake.class);

    private final EventLoop loop;
    private final Identities identities;
    private final SaslExchange exchange;

    private boolean busy;
    private byte @Nullable [] answer;

    SaslHandshake(EventLoop loop, Identities identities, SaslExchange exchange) {
        this.loop = loop;
        this.identities = identities;
        this.exchange = exchange;
    }

    /** Whether the client has sent a SASL token that this peer has not answered yet. */
    boolean isBusy() {
        return busy;
    }

    /**
     * Evaluates a token asynchronously.
     *
     * @param completed called with false if authentication has failed, and with true otherwise
     * @param rejected called instead if too many tokens are queued
     */
    void evaluate(byte @Nullable [] token, Consumer<Boolean> completed, Runnable rejected) {
        busy = true;
        exchange.evaluate(
                token == null ? new byte[0] : token,
                step -> onLoop(() -> completed.accept(applyStep(step))),
                () -> onLoop(rejected));
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            LOG.debug("an event loop has stopped; dropping a SASL result");
        }
    }

    private boolean applyStep(SaslStep step) {
        answer = step.answer();
        return !step.refused() && (step.identity() == null || identities.add(step.identity()));
    }

    /** Returns and clears the response to the last SASL token. The connection may then read input again. */
    byte @Nullable [] pollResponse() {
        byte[] taken = answer;
        answer = null;
        busy = false;
        return taken;
    }
}
