package io.fluxkeeper.client.session;

import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.BaseSubscriber;

/** A call that is never sent and records its outcome. */
final class TestCall extends ClientCall<ServerReply.Synced> {
    private final Caller caller;
    boolean timedOut;

    TestCall() {
        this(new Caller());
    }

    private TestCall(Caller caller) {
        super(Routes.ZNODE_SYNC, caller);
        this.caller = caller;
    }

    TestCall submitTo(CallQueue inbox, PendingCalls pending) {
        inbox.submit(this, caller, pending);
        return this;
    }

    /** Null if it has not failed. */
    @Nullable Throwable failure() {
        return caller.failure;
    }

    private static final class Caller extends BaseSubscriber<ServerReply.Synced> {
        private @Nullable Throwable failure;

        @Override
        protected void hookOnError(Throwable error) {
            failure = error;
        }
    }

    @Override
    void timedOut() {
        timedOut = true;
    }

    @Override
    void accepted() {}

    @Override
    void cancelled() {}

    @Override
    public void onReply(ServerReply.Synced reply, int answered) {}

    @Override
    public void onRefused(ServerReply.Refused refused, int answered) {}

    @Override
    public void onLost(Throwable cause, int lost) {}
}
