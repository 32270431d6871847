package io.fluxkeeper.client.inspect;

import io.fluxkeeper.core.protocol.ServerReply.Listed;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** The one read that inspecting recipes needs. The command line sends it through a client, the admin port to its replica. */
public interface ZnodeLister {
    /** Lists one page of children with their stats, and optionally with their data. */
    Mono<Listed> list(ZnodePath parent, @Nullable String after, int limit, boolean data);

    /** Whether a listing has failed because its znode does not exist. */
    boolean isMissing(Throwable failure);

    /** Whether a listing has failed because the reader lacks the permission. */
    boolean isDenied(Throwable failure);
}
