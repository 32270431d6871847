package io.fluxkeeper.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** A new response type fails here until {@link RootPath} converts its paths, or it is listed as having none. */
class RootPathResponsesTest {
    private static final Zxid ZXID = Zxid.of(1, 2);
    private static final Stat STAT = new Stat(ZXID, ZXID, 0, 0, 0, 0, 0, new SessionId(8), 0, 0, ZXID);

    private static final List<Class<?>> WITHOUT_PATHS = List.of(
            ServerReply.SessionOpened.class,
            ServerReply.HeartbeatCounted.class,
            ServerReply.SessionClosed.class,
            ServerReply.DataSet.class,
            ServerReply.Deleted.class,
            ServerReply.AclSet.class,
            ServerReply.SubtreeDeleted.class,
            ServerReply.Data.class,
            ServerReply.Existence.class,
            ServerReply.ChildNames.class,
            ServerReply.ManyRead.class,
            ServerReply.Listed.class,
            ServerReply.History.class,
            ServerReply.Access.class,
            ServerReply.WhoIs.class,
            ServerReply.Unpinned.class,
            ServerReply.Synced.class,
            ServerReply.Status.class,
            ServerReply.Settings.class,
            ServerReply.Members.class,
            ServerReply.SettingsChanged.class,
            ServerReply.Clients.class,
            ServerReply.Measured.class,
            ServerReply.Load.class, // describes all clients of a peer, so its paths stay absolute
            ServerReply.HandedOver.class,
            ServerReply.AclChecked.class,
            ServerReply.Relayed.class,
            OperationResult.DataSet.class,
            OperationResult.Deleted.class,
            OperationResult.SubtreeDeleted.class,
            OperationResult.Checked.class,
            OperationResult.Added.class,
            OperationResult.AclSet.class,
            ReadResult.Data.class,
            ReadResult.Existence.class,
            ReadResult.ChildNames.class,
            ReadResult.Access.class,
            ReadResult.Refused.class,
            TreeEvent.Reset.class,
            TreeEvent.Exact.class);

    /** These have paths, but the client never returns them to the application. */
    private static final List<Class<?>> NEVER_RETURNED = List.of(
            ServerReply.Refused.class, // becomes an exception
            ServerReply.Owned.class, // its paths are emitted one by one
            ServerReply.Past.class, // its entries are emitted one by one
            ServerReply.Counted.class, // this and the following are only sent to ZooKeeper clients
            ServerReply.Paths.class,
            ServerReply.StreamedNames.class,
            ServerReply.StreamedCount.class,
            ServerReply.AllRead.class,
            ServerReply.WatchesFound.class,
            ServerReply.Overview.class);

    private static List<Object> responsesWith(ZnodePath path) {
        OperationResult created = new OperationResult.Created(path, STAT);
        return List.of(
                created,
                new ServerReply.Created(ZXID, path, STAT),
                new ServerReply.MultiDone(ZXID, List.of(created)),
                new ServerReply.Chosen(ZXID, true, List.of(created)),
                new TreeEvent.Changed(ZXID, null, EventType.CREATED, path, STAT, null),
                new TreeEvent.Present(ZXID, path, STAT, null));
    }

    @Test
    void pathsInResponsesBecomeRelative() {
        Flux<Object> absolute = Flux.fromIterable(responsesWith(ZnodePath.of("/app/a")));

        assertThat(new RootPath(ZnodePath.of("/app")).relative(absolute).toIterable())
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactlyElementsOf(responsesWith(ZnodePath.of("/a")));
    }

    @Test
    void pathsInThePastBecomeRelative() {
        ZnodePath path = ZnodePath.of("/app/a");
        Flux<Object> absolute =
                Flux.just(PastEntry.unknown(path, PastEntry.Status.DENIED), new PastReach(ZXID, 5, path));

        assertThat(new RootPath(ZnodePath.of("/app")).relative(absolute).toIterable())
                .containsExactly(
                        PastEntry.unknown(ZnodePath.of("/a"), PastEntry.Status.DENIED),
                        new PastReach(ZXID, 5, ZnodePath.of("/a")));
    }

    @Test
    void everyResponseTypeIsConvertedOrListed() {
        List<Class<?>> covered = new ArrayList<>(WITHOUT_PATHS);
        covered.addAll(NEVER_RETURNED);
        responsesWith(ZnodePath.of("/a")).forEach(response -> covered.add(response.getClass()));

        assertThat(Stream.of(ServerReply.class, OperationResult.class, ReadResult.class, TreeEvent.class)
                        .flatMap(RootPathResponsesTest::recordsOf)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(covered);
    }

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(RootPathResponsesTest::recordsOf)
                : Stream.of(type);
    }
}
