package io.fluxkeeper.client.call;

import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.ListingEndedException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The znode that a client sees as {@code /} (its chroot). Converts the client's relative paths to absolute paths, and
 * paths in responses back. Sessions and connections use only absolute paths. Without a root, paths pass through
 * unchanged.
 */
public record RootPath(ZnodePath top) {
    public static final RootPath NONE = new RootPath(ZnodePath.ROOT);

    public boolean isNone() {
        return top.isRoot();
    }

    /**
     * Converts a client path to an absolute path.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public ZnodePath resolve(String path) {
        return resolve(ZnodePath.of(path));
    }

    public ZnodePath resolve(ZnodePath path) {
        return top.resolve(path);
    }

    /** Converts an absolute path at or below the root to a client path. */
    public ZnodePath relative(ZnodePath path) {
        return isNone() ? path : ZnodePath.of(relative(path.value()));
    }

    private String relative(String path) {
        return path.equals(top.value()) ? "/" : path.substring(top.value().length());
    }

    /** Converts the paths in the call's response or error to client paths. */
    <T> Mono<T> relative(Mono<T> call) {
        return isNone()
                ? call
                : call.map(this::relativeResponse).onErrorMap(RefusedException.class, this::relativeError);
    }

    public <T> Flux<T> relative(Flux<T> stream) {
        return isNone()
                ? stream
                : stream.map(this::relativeResponse).onErrorMap(RefusedException.class, this::relativeError);
    }

    /**
     * Converts the paths in a response to client paths. {@code RootPathResponsesTest} checks that every response type
     * with a path is handled here.
     */
    @SuppressWarnings("unchecked") // each response is replaced by one of the same class
    private <T> T relativeResponse(T answer) {
        if (answer instanceof ZnodePath path) {
            return (T) relative(path);
        } else if (answer instanceof ServerReply.Created created) {
            return (T) new ServerReply.Created(created.zxid(), relative(created.path()), created.stat());
        } else if (answer instanceof ServerReply.MultiDone done) {
            return (T) new ServerReply.MultiDone(done.zxid(), results(done.results()));
        } else if (answer instanceof ServerReply.Chosen chosen) {
            return (T) new ServerReply.Chosen(chosen.zxid(), chosen.held(), results(chosen.results()));
        } else if (answer instanceof OperationResult.Created created) {
            return (T) new OperationResult.Created(relative(created.path()), created.stat());
        } else if (answer instanceof PastEntry entry) {
            return (T) entry.with(relative(entry.path()), entry.then());
        } else if (answer instanceof PastReach reach) {
            ZnodePath limitedBy = reach.limitedBy();
            return (T) new PastReach(
                    reach.zxid(),
                    reach.timeMillis(),
                    limitedBy == null ? null : relative(limitedBy),
                    reach.restorePoints());
        } else if (answer instanceof TreeEvent.OfZnode event) {
            return (T) event(event);
        }
        return answer;
    }

    private List<OperationResult> results(List<OperationResult> results) {
        return results.stream().map(this::relativeResponse).toList();
    }

    private TreeEvent event(TreeEvent.OfZnode event) {
        ZnodePath path = relative(event.path());
        byte[] data = NullableBytes.of(event.data());
        return event instanceof TreeEvent.Changed changed
                ? new TreeEvent.Changed(event.zxid(), event.position(), changed.type(), path, event.stat(), data)
                : new TreeEvent.Present(event.zxid(), path, event.stat(), data);
    }

    /**
     * Converts the error's path field to a client path. The message keeps the absolute path, because operators search
     * for that path.
     */
    public FluxkeeperException relativeError(RefusedException failure) {
        ServerReply.Refused original = failure.refused();
        ServerReply.Refused refused = new ServerReply.Refused(
                original.zxid(),
                original.code(),
                relativeIfInside(original.path()),
                original.message(),
                original.failedOperation(),
                original.expected(),
                original.actual(),
                original.resume());
        return failure instanceof ListingEndedException ended
                ? new ListingEndedException(refused, ended.after())
                : ErrorResponses.exceptionOf(refused, 0);
    }

    /**
     * Converts an absolute path to a client path. Returns null if the znode is outside the client's root, as when a
     * quota error names an ancestor of the root.
     */
    private @Nullable String relativeIfInside(@Nullable String path) {
        return path != null && (path + "/").startsWith(top + "/") ? relative(path) : null;
    }

    /**
     * Turns invalid arguments into an error signal and makes the paths in the response relative to the client's root.
     * Every call that takes a path must pass through here exactly once.
     */
    public <T> Mono<T> checked(Supplier<Mono<T>> call) {
        try {
            return relative(call.get());
        } catch (IllegalArgumentException invalid) {
            return Mono.error(ErrorResponses.badArguments(invalid));
        }
    }

    public <T> Flux<T> checkedFlux(Supplier<Flux<T>> stream) {
        try {
            return relative(stream.get());
        } catch (IllegalArgumentException invalid) {
            return Flux.error(ErrorResponses.badArguments(invalid));
        }
    }
}
