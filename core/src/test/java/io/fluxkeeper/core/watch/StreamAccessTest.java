package io.fluxkeeper.core.watch;

import static io.fluxkeeper.core.watch.WatchFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What streams show to an anonymous client while ACLs change. */
class StreamAccessTest {
    private static final List<Acl> CLOSED = List.of(new Acl(Acl.ALL, new Identity("digest", "anna:x")));
    private static final List<Acl> OPEN = List.of(Acl.OPEN);

    private WatchFixture scene = new WatchFixture();
    private long lastId;

    @BeforeEach
    void enforce() {
        scene.watches.enforcesAcls(true);
    }

    private void setAcl(String path, List<Acl> acl) {
        scene.writes(new Operation.SetAcl(ZnodePath.of(path), acl, -1));
        scene.catchUp();
    }

    private void createClosed(String path) {
        scene.writes(new Operation.Create(path, bytes("secret"), CreateMode.PERSISTENT, CLOSED));
    }

    private long subscribe(ClientRequest.StreamRequest request) {
        scene.watches.subscribe(7, ++lastId, request, List.of(Identity.ANYONE), false);
        scene.demand(lastId, Long.MAX_VALUE);
        return lastId;
    }

    private long observe(String path) {
        return subscribe(new ClientRequest.Observe(ZnodePath.of(path), null, null, null, true, null, null));
    }

    private List<String> history() {
        ChangePosition start = ChangePosition.after(Zxid.ZERO);
        return seen(subscribe(new ClientRequest.Watch(
                ZnodePath.ROOT, WatchScope.SUBTREE, null, null, start, null, true, true, null, null)));
    }

    /** The new items of a stream, without the root and the built-in znodes. */
    private List<String> seen(long id) {
        List<String> seen = scene.items(id).stream()
                .map(item -> item instanceof WatchItem.Changed changed
                        ? changed.type() + " " + changed.path()
                        : item instanceof WatchItem.Present present
                                ? present.path().value()
                                : item.getClass().getSimpleName())
                .filter(text -> !text.equals("/") && !text.equals("Started") && !text.startsWith("/zookeeper"))
                .toList();
        scene.got.remove(id);
        return seen;
    }

    @Test
    void historyHidesAZnodeThatLaterBecameUnreadableAndKeepsTheRest() {
        scene.creates("/db", "/open");
        scene.sets("/db", "secret");
        setAcl("/db", CLOSED);
        assertThat(history()).containsExactly("CREATED /open", "DELETED /db");
    }

    @Test
    void deletingAndRecreatingAnUnreadableZnodeDoesNotRevealItsHistory() {
        scene.creates("/db");
        setAcl("/db", CLOSED);
        scene.deletes("/db");
        assertThat(history()).containsExactly("DELETED /db");
        scene.creates("/db");
        assertThat(history()).containsExactly("DELETED /db", "CREATED /db");
    }

    @Test
    void recreatingAZnodeWithAnAclHidesItsEarlierValues() {
        scene.creates("/db");
        scene.deletes("/db");
        createClosed("/db");
        assertThat(history()).containsExactly("DELETED /db");
    }

    @Test
    void historyHidesDescendantsOfADeletedUnreadableZnodeEvenAfterRestart() {
        createClosed("/team");
        scene.creates("/team/a", "/team/a/b", "/open");
        scene.sets("/team/a/b", "secret");
        List.of("/team/a/b", "/team/a", "/team", "/open").forEach(scene::deletes);
        assertThat(history()).containsExactly("CREATED /open", "DELETED /open");

        ChangeLog restored = new ChangeLog(10_000, 1 << 24);
        scene.rows.forEach((key, row) -> restored.restore(key, row, WatchFixture.NO_HASH));
        scene = new WatchFixture(WatchFixture.BOUNDS, restored, scene);
        enforce();
        assertThat(history()).containsExactly("CREATED /open", "DELETED /open");
    }

    @Test
    void observationSkipsUnreadableSubtreesAndResetsWhenAccessChanges() {
        createClosed("/team");
        scene.creates("/team/a", "/team/a/b", "/z");
        long id = observe("/");
        scene.sets("/team/a/b", "secret");
        assertThat(seen(id)).containsExactly("Reset", "/z", "Exact");
        setAcl("/team", OPEN);
        assertThat(seen(id)).containsExactly("Reset", "/team", "/team/a", "/team/a/b", "/z", "Exact");
        setAcl("/team/a", CLOSED);
        assertThat(seen(id)).containsExactly("Reset", "/team", "/z", "Exact");
    }

    @Test
    void closingTheParentEndsTheReplayOfADeletedChild() {
        scene.creates("/team", "/team/key");
        scene.sets("/team/key", "secret");
        scene.deletes("/team/key");
        setAcl("/team", CLOSED);

        long id = subscribe(new ClientRequest.Watch(
                ZnodePath.of("/team/key"),
                WatchScope.SUBTREE,
                null,
                null,
                ChangePosition.after(Zxid.ZERO),
                null,
                true,
                true,
                null,
                null));

        assertThat(seen(id)).containsExactly("Reset", "Exact");
    }

    @Test
    void aclsAboveTheWatchedPathDoNotCount() {
        createClosed("/team");
        scene.creates("/team/public", "/team/public/a");
        assertThat(seen(observe("/team/public"))).containsExactly("Reset", "/team/public", "/team/public/a", "Exact");
        assertThat(seen(observe("/team"))).containsExactly("Reset", "Exact");
    }

    @Test
    void observationCannotResumeInsideAnUnreadableZnode() {
        createClosed("/team");
        scene.creates("/team/a", "/team/b", "/z");
        for (String shown : List.of("/team", "/team/a", "/team/0/missing")) {
            long id = subscribe(new ClientRequest.Observe(
                    ZnodePath.ROOT, null, ChangePosition.after(scene.last()), ZnodePath.of(shown), true, null, null));
            assertThat(seen(id)).containsExactly("/z", "Exact");
        }
    }

    /** A client resumes behind the last znode of the state that it has received, and hears of no deletion beyond it. */
    @Test
    void aZnodeThatAppearsAmongSkippedOnesIsSentAsPartOfTheState() {
        observeUntilAnUnreadableZnodeIsSkipped();
        scene.creates("/app/b", "/app/c");
        scene.deletes("/app/c");
        scene.sets("/app/a", "changed");
        scene.demand(1, 10);

        assertThat(seen(1)).containsExactly("DATA_CHANGED /app/a", "/app/b", "/app/z", "Exact");
    }

    @Test
    void aStalledObservationNamesTheLastZnodeThatItHasSent() {
        observeUntilAnUnreadableZnodeIsSkipped();
        scene.sets("/app/a", "changed");
        scene.catchUp();
        scene.ticks(2 * WatchFixture.STALL_TICKS);

        assertThat(scene.ended.get(1L).path()).isEqualTo("/app/a");
    }

    /** Leaves the subscription with demand for one item. */
    private void observeUntilAnUnreadableZnodeIsSkipped() {
        scene.creates("/app", "/app/a", "/app/z");
        createClosed("/app/m");
        scene.observe(1, "/app");
        scene.demand(1, 3);
        assertThat(seen(1)).containsExactly("Reset", "/app", "/app/a");
        scene.watches.demand(1, 1);
        scene.watches.catchUp(1);
        assertThat(seen(1)).isEmpty();
    }

    @Test
    void aWatchOfChildrenNeedsToReadTheParent() {
        scene.creates("/team", "/team/a");
        long id = subscribe(WatchFixture.watchOf("/team", WatchScope.CHILDREN));
        setAcl("/team", CLOSED);
        scene.creates("/team/b");
        assertThat(seen(id)).containsExactly("Reset", "Exact");
        setAcl("/team", OPEN);
        assertThat(seen(id)).containsExactly("Reset", "/team/a", "/team/b", "Exact");
    }

    @Test
    void watchResetsIfEarlierAclsOfAPathWereEvicted() {
        scene.creates("/db");
        setAcl("/db", CLOSED);
        for (int i = 0; i <= AclHistory.ACLS_PER_PATH_MAX; i++) {
            setAcl("/db", List.of(Acl.OPEN, new Acl(Acl.READ, new Identity("digest", i + ":x"))));
        }
        assertThat(history()).containsExactly("Reset", "/db", "Exact");
    }

    @Test
    void watchResetsIfWholePathsWereEvictedFromTheAclHistory() {
        scene = new WatchFixture(WatchFixture.BOUNDS, 10_000, 1 << 28);
        enforce();
        scene.creates("/db");
        setAcl("/db", CLOSED);
        scene.deletes("/db");
        int length = 4_000;
        for (int i = 0; i < AclHistory.BYTES_MAX / length / 2; i++) {
            String path = "/" + i + "x".repeat(length);
            createClosed(path);
            setAcl(path, CLOSED);
        }
        assertThat(history()).containsExactly("Reset", "Exact");
    }
}
