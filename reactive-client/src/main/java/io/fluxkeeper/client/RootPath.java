package io.fluxkeeper.client;

import io.fluxkeeper.client.connection.NullableBytes;
import io.fluxkeeper.client.session.Refusals;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The znode that a client sees as {@code /}. Turns the client's paths into the ensemble's, and those in answers back.
 * Sessions and connections know only the ensemble's paths. Without a root, everything passes through untouched.
 */
record RootPath(ZnodePath top) {
    static final RootPath NONE = new RootPath(ZnodePath.ROOT);

    boolean isNone() {
        return top.isRoot();
    }

    /** The ensemble's path. @throws IllegalArgumentException that says what is wrong with the client's */
    ZnodePath resolve(String path) {
        return resolve(ZnodePath.of(path));
    }

    ZnodePath resolve(ZnodePath path) {
        return top.resolve(path);
    }

    /** The client's path, for one at or below the root. */
    ZnodePath relative(ZnodePath path) {
        return isNone() ? path : ZnodePath.of(relative(path.value()));
    }

    private String relative(String path) {
        return path.equals(top.value()) ? "/" : path.substring(top.value().length());
    }

    /** The same call, with the client's paths in its answer or refusal. */
    <T> Mono<T> relative(Mono<T> call) {
        return isNone() ? call : call.map(this::answer).onErrorMap(RefusedException.class, this::refusal);
    }

    <T> Flux<T> relative(Flux<T> stream) {
        return isNone() ? stream : stream.map(this::answer).onErrorMap(RefusedException.class, this::refusal);
    }

    @SuppressWarnings("unchecked") // each is replaced by one of its own class
    private <T> T answer(T answer) {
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
        } else if (answer instanceof TreeEvent.OfZnode event) {
            return (T) event(event);
        }
        return answer;
    }

    private List<OperationResult> results(List<OperationResult> results) {
        return results.stream().map(this::answer).toList();
    }

    private TreeEvent event(TreeEvent.OfZnode event) {
        ZnodePath path = relative(event.path());
        byte[] data = NullableBytes.of(event.data());
        return event instanceof TreeEvent.Changed changed
                ? new TreeEvent.Changed(event.zxid(), event.position(), changed.type(), path, event.stat(), data)
                : new TreeEvent.Present(event.zxid(), path, event.stat(), data);
    }

    /** Its message keeps the ensemble's path, which is what an operator looks for. */
    private FluxkeeperException refusal(RefusedException failure) {
        ServerReply.Refused said = failure.refused();
        ServerReply.Refused refused = new ServerReply.Refused(
                said.zxid(),
                said.code(),
                relativeIfInside(said.path()),
                said.message(),
                said.failedOperation(),
                said.expected(),
                said.actual(),
                said.resume());
        return failure instanceof ListingEndedException ended
                ? new ListingEndedException(refused, ended.after())
                : Refusals.exceptionOf(refused, 0);
    }

    /** A refusal may be about a znode above the root, such as one with a quota. */
    private @Nullable String relativeIfInside(@Nullable String path) {
        return path != null && (path + "/").startsWith(top + "/") ? relative(path) : null;
    }
}
