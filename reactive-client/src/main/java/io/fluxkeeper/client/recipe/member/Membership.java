package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.Outlasting;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Being a member of a group until it is left: an ephemeral znode, made again in each session, and when somebody deletes it or
 * its group.
 */
public final class Membership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    private final FluxkeeperClient client;
    private final ZnodePath path;
    private final Disposable.Swap keeping = Disposables.swap();
    private final AtomicBoolean leaving = new AtomicBoolean();
    private final Sinks.One<Membership> joined = Sinks.one();
    private final Sinks.Empty<Void> left = Sinks.empty();
    private final Sinks.Empty<Void> over = Sinks.empty();

    private volatile byte @Nullable [] data;

    /** The last data that the service has taken, which later sessions begin with if it does not take newer ones; null before. */
    private volatile @Nullable Shown shown;

    /** The last one; null before the first. */
    private volatile @Nullable SessionId session;

    /** The client in the session that has the znode; null while there is none. */
    private volatile @Nullable FluxkeeperClient home;

    private record Shown(byte @Nullable [] data) {}

    private Membership(FluxkeeperClient client, ZnodePath path, byte @Nullable [] data) {
        this.client = client;
        this.path = path;
        this.data = data;
    }

    static Mono<Membership> join(FluxkeeperClient client, ZnodePath path, byte @Nullable [] data) {
        return Mono.defer(() -> {
            Membership membership = new Membership(client, path, data);
            membership.keep();
            return membership
                    .joined
                    .asMono()
                    .doOnCancel(() -> membership.leave().subscribe());
        });
    }

    /** The only one of its name in the group. */
    public String name() {
        return path.name();
    }

    /**
     * Tells others something else from now on, also in later sessions. Completes when they can see it; between two sessions,
     * at once.
     *
     * @param changed must not be changed afterwards
     */
    public Mono<Void> update(byte @Nullable [] changed) {
        return Mono.defer(() -> {
            data = changed;
            FluxkeeperClient where = home; // read after the data are written: else the znode is made with them
            return where == null ? Mono.empty() : tell(where, changed);
        });
    }

    /**
     * Completes when the group was left. Fails when the member is gone for good because its client is over, as an ordinary one is
     * with its session.
     */
    public Mono<Void> over() {
        return over.asMono();
    }

    /**
     * Leaves the group. Completes when nobody sees the member any more. Once subscribed to it goes on, also when it is
     * cancelled; again it does nothing.
     */
    public Mono<Void> leave() {
        return Mono.defer(() -> {
            if (leaving.compareAndSet(false, true)) {
                keeping.dispose();
                over.tryEmitEmpty();
                delete().subscribe(null, left::tryEmitError, left::tryEmitEmpty);
            }
            return left.asMono();
        });
    }

    private void keep() {
        keeping.update(client.sessionEvents()
                .ofType(SessionEvent.Opened.class)
                .switchMap(opened -> {
                    session = opened.session();
                    return beThere(client.inSession(opened.session()), opened.session());
                })
                .subscribe(null, this::failed, () -> failed(new SessionExpiredException(session))));
    }

    private void failed(Throwable why) {
        home = null;
        joined.tryEmitError(why);
        over.tryEmitError(why);
    }

    /** For as long as the session lives. */
    private Mono<Void> beThere(FluxkeeperClient here, SessionId id) {
        return Directories.ensure(here, parent())
                .then(Mono.defer(() -> create(here, id)))
                .flatMap(created -> deleted(here, created))
                .repeat()
                .then()
                .retryWhen(Outlasting.of("the member " + path))
                .onErrorComplete(SessionExpiredException.class);
    }

    private ZnodePath parent() {
        ZnodePath parent = path.parent();
        return parent == null ? ZnodePath.ROOT : parent;
    }

    /** Emits the transaction from which on the znode is there with the latest data. */
    private Mono<Zxid> create(FluxkeeperClient here, SessionId id) {
        return Mono.defer(() -> {
                    byte[] told = data;
                    return here.create(path.value(), told, CreateMode.EPHEMERAL)
                            .map(ServerReply.Created::zxid)
                            .flatMap(created -> {
                                shown = new Shown(told);
                                home = here;
                                return (told == data ? Mono.<Void>empty() : tell(here, data)).thenReturn(created);
                            });
                })
                .doOnNext(created -> joined.tryEmitValue(this))
                .onErrorResume(NodeExistsException.class, there -> replace(here, id))
                .onErrorResume(
                        BadRequestException.class, wrong -> goBack(wrong) ? create(here, id) : Mono.error(wrong));
    }

    /** Data that were given between two sessions may be too large. @return whether there are earlier ones to go on with */
    private boolean goBack(BadRequestException wrong) {
        Shown before = shown;
        if (before == null || before.data() == data) {
            return false;
        }
        LOG.warn("{} keeps its earlier data: {}", path, wrong.getMessage());
        data = before.data();
        return true;
    }

    /** Another session's znode has to go first. This session's is from an attempt whose answer was lost: it is made again. */
    private Mono<Zxid> replace(FluxkeeperClient here, SessionId id) {
        return here.existence(path.value(), Freshness.local())
                .flatMap(there -> {
                    Stat stat = there.stat();
                    if (stat == null) {
                        return Mono.empty();
                    }
                    return stat.ephemeralOwner().equals(id)
                            ? here.delete(path.value())
                                    .onErrorComplete(NoNodeException.class)
                                    .then()
                            : deleted(here, there.zxid());
                })
                .then(Mono.defer(() -> create(here, id)));
    }

    /** Completes when the znode was deleted, or may have been. */
    private Mono<Void> deleted(FluxkeeperClient here, Zxid after) {
        return here.watch(WatchSpec.znode(path.value()).only(EventType.DELETED).after(after))
                .filter(event -> event instanceof TreeEvent.Changed || event instanceof TreeEvent.Exact)
                .next()
                .then();
    }

    private Mono<Void> tell(FluxkeeperClient here, byte @Nullable [] news) {
        return here.set(path.value(), news)
                .doOnNext(set -> shown = new Shown(news))
                .doOnError(BadRequestException.class, this::goBack)
                .then()
                .onErrorComplete(gone -> gone instanceof NoNodeException || gone instanceof SessionExpiredException);
    }

    /**
     * The znode may be about to be made by a write that is under way: one more write comes behind it, and what is read then
     * shows it. Another session's is not touched.
     */
    private Mono<Void> delete() {
        SessionId last = session;
        if (last == null) {
            return Mono.empty();
        }
        FluxkeeperClient here = client.inSession(last);
        return here.multi(List.of(new Operation.Check(ZnodePath.ROOT, Operation.ANY_VERSION)))
                .onErrorComplete(NoNodeException.class) // a client's root may be deleted
                .then(here.exists(path.value()))
                .filter(stat -> stat.ephemeralOwner().equals(last))
                .flatMap(ours -> here.delete(path.value()))
                .then()
                .onErrorComplete(NoNodeException.class)
                .retryWhen(Outlasting.of("the end of the member " + path))
                .onErrorComplete();
    }
}
