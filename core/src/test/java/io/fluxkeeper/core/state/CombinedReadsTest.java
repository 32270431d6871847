package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads of several znodes at one zxid: each is returned, rejected or deferred to the next page independently. */
class CombinedReadsTest {
    private static final ZnodePath TOP = ZnodePath.of("/a");
    private static final List<Acl> CLOSED = List.of(new Acl(Acl.ALL, new Identity("digest", "anna:hash")));
    private static final int BYTES_MAX = 1_000;

    private final StateHarness harness = new StateHarness();

    @BeforeEach
    void aZnodeWithThreeChildrenOneOfThemClosed() {
        harness.apply(new Transaction.ChangeSettings(new TreeMap<>(
                Map.of(SemanticsVersion.SETTING, (long) Rule.ACCESS_CONTROL.since(), "enforceAcls", 1L))));
        harness.write(new Operation.Create("/a", null, CreateMode.PERSISTENT, null));
        harness.write(new Operation.Create("/a/closed", new byte[5], CreateMode.PERSISTENT, CLOSED));
        harness.write(new Operation.Create("/a/long", new byte[BYTES_MAX + 1], CreateMode.PERSISTENT, null));
        harness.write(new Operation.Create("/a/open", new byte[600], CreateMode.PERSISTENT, null));
    }

    private ServerReply read(ClientRequest.ReadRequest request) {
        return harness.state.read(request, BYTES_MAX, List.of(Identity.ANYONE));
    }

    private ServerReply.Listed page(String after, Integer limit, boolean data) {
        return (ServerReply.Listed) read(new ClientRequest.ListChildren(TOP, after, limit, data, ReadStamp.NONE));
    }

    @Test
    void eachReadIsAnsweredOrRefusedByItself() {
        ServerReply.ManyRead reply = (ServerReply.ManyRead) read(new ClientRequest.MultiRead(
                List.of(
                        new ReadOperation.Get(ZnodePath.of("/a/open")),
                        new ReadOperation.Get(ZnodePath.of("/a/closed")),
                        new ReadOperation.Exists(ZnodePath.of("/nowhere")),
                        new ReadOperation.Children(ZnodePath.of("/nowhere")),
                        new ReadOperation.Get(ZnodePath.of("/a/open")),
                        new ReadOperation.GetAcl(TOP)),
                ReadStamp.NONE));
        assertThat(reply.zxid()).isEqualTo(harness.state.applied());
        assertThat(reply.results())
                .extracting(result -> result instanceof ReadResult.Refused refused ? refused.code() : null)
                .containsExactly(null, ErrorCode.NO_AUTH, null, ErrorCode.NO_NODE, ErrorCode.REPLY_TOO_LARGE, null);
        assertThat(((ReadResult.Data) reply.results().get(0)).data()).hasSize(600);
        assertThat(reply.results().get(2)).isEqualTo(new ReadResult.Existence(null));
    }

    @Test
    void unreadableChildIsListedByNameOnly() {
        List<ListedChild> children = page(null, null, false).children();
        assertThat(children).extracting(ListedChild::name).containsExactly("closed", "long", "open");
        assertThat(children).extracting(child -> child.stat() == null).containsExactly(true, false, false);
        assertThat(children).extracting(ListedChild::data).containsOnlyNulls();
    }

    @Test
    void pagesAreBoundedByBytesAndTogetherHaveEveryChildOnce() {
        List<String> names = new ArrayList<>();
        String after = null;
        for (boolean more = true; more; ) {
            ServerReply.Listed page = page(after, null, true);
            assertThat(page.readBytes()).isLessThanOrEqualTo(BYTES_MAX);
            page.children().forEach(child -> names.add(child.name()));
            after = names.get(names.size() - 1);
            more = page.more();
        }
        assertThat(names).containsExactly("closed", "long", "open");
        harness.write(new Operation.Create("/a/other", new byte[600], CreateMode.PERSISTENT, null));
        assertThat(page("long", null, true).more()).isTrue();
        assertThat(page("open", null, true).children())
                .extracting(ListedChild::name)
                .containsExactly("other");
        assertThat(page(null, 1, false).more()).isTrue();
    }

    @Test
    void dataTooLongForAPageAreLeftOut() {
        ListedChild child = page("closed", 1, true).children().get(0);
        assertThat(child.data()).isNull();
        assertThat(child.stat().dataLength()).isEqualTo(BYTES_MAX + 1);
    }

    @Test
    void listingAnUnreadableParentFailsWithNoAuth() {
        harness.write(new Operation.SetAcl(TOP, CLOSED, -1));
        assertThat(read(new ClientRequest.ListChildren(TOP, null, null, false, ReadStamp.NONE)))
                .isInstanceOfSatisfying(
                        ServerReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NO_AUTH));
    }
}
