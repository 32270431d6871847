package io.fluxkeeper.server.front;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import java.util.List;

/** A client's subscription. Its methods run on the replica thread, and must not block. */
public interface FrontStream {
    /** Identifies the subscription to the replica; never reused. */
    long number();

    void emit(List<WatchItem> items);

    void end(ServerReply.Refused why);
}
