package io.fluxkeeper.core.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.RecipeOperation.Disposition;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The binary encoding of the compact pipeline's messages. */
@Tag("slow")
class CompactCodecTest {
    private static final CompactCodec COMPACT = CompactCodec.INSTANCE;
    private static final Zxid ZXID = new Zxid(9);
    private static final ZnodePath A = ZnodePath.of("/a");
    private static final WriteStamp STAMP = new WriteStamp(new SessionId(5), 3, 1);

    static Stream<ClientRequest> requests() {
        return ApiCodecTest.requests().filter(request -> CompactCodec.ROUTES.contains(Routes.of(request)));
    }

    static Stream<ClientRequest> fixedRequests() {
        return requests().filter(request -> CompactCodec.FIXED.contains(Routes.of(request)));
    }

    static Stream<Object> replies() {
        Set<Class<?>> replies =
                CompactCodec.ROUTES.stream().map(Routes.Route::reply).collect(Collectors.toSet());
        return ApiCodecTest.replies().filter(reply -> replies.contains(reply.getClass()));
    }

    @Test
    void samplesCoverEveryCompactRouteAndReply() {
        assertThat(requests().map(Routes::of).collect(Collectors.toSet())).isEqualTo(CompactCodec.ROUTES);
        assertThat(replies().map(Object::getClass).collect(Collectors.toSet()))
                .isEqualTo(CompactCodec.ROUTES.stream().map(Routes.Route::reply).collect(Collectors.toSet()));
        assertThat(CompactCodec.ROUTES)
                .hasSize(Routes.ALL.size() - 4)
                .doesNotContain(Routes.WATCH, Routes.OBSERVE, Routes.LOCK, Routes.CONSUME);
    }

    /** A route's encoding is frozen once it is released, so a new route must not get JSON by accident. */
    @Test
    void everyRouteHasAFixedLayoutOrIsListedAsJson() {
        assertThat(CompactCodec.ROUTES.stream().filter(route -> !CompactCodec.FIXED.contains(route)))
                .containsExactlyInAnyOrder(
                        Routes.SESSION_OPEN,
                        Routes.SESSION_ZNODES,
                        Routes.ACL_CHECK,
                        Routes.ZNODE_HISTORY,
                        Routes.SUBTREE_PAST,
                        Routes.AUTHENTICATE,
                        Routes.WHO_AM_I,
                        Routes.ENSEMBLE_STATUS,
                        Routes.ENSEMBLE_MEMBERS,
                        Routes.ENSEMBLE_HAND_OVER,
                        Routes.PEER_RELAY,
                        Routes.SETTINGS_LIST,
                        Routes.SETTINGS_CHANGE,
                        Routes.PEER_CLIENTS,
                        Routes.PEER_MEASURE,
                        Routes.PEER_LOAD,
                        Routes.PEER_READ_ONLY);
    }

    @ParameterizedTest
    @MethodSource("requests")
    void requestRoundTrips(ClientRequest request) throws Exception {
        byte[] bytes = COMPACT.write(request);
        assertThat(COMPACT.readRequest(request.getClass(), bytes, 0, bytes.length))
                .usingRecursiveComparison()
                .isEqualTo(request);
    }

    @ParameterizedTest
    @MethodSource("replies")
    void replyRoundTrips(Object reply) throws Exception {
        byte[] bytes = COMPACT.write(reply);
        assertThat((Object) COMPACT.readReply(reply.getClass(), bytes, 0, bytes.length))
                .usingRecursiveComparison()
                .isEqualTo(reply);
    }

    /** The expected bytes are written from {@code docs/reference/pipeline.md}, as other clients are, and must never change. */
    @Test
    void requestsHaveTheDocumentedForm() {
        String stamp = "0000000000000005 0000000000000003 0000000000000001";
        String a = "00000002 2f61";
        List<Acl> acl = List.of(new Acl(Acl.READ, new Identity("digest", "me")), Acl.OPEN);
        assertForm(
                new ClientRequest.Create("/a", null, CreateMode.EPHEMERAL_SEQUENTIAL, acl, STAMP),
                stamp + "01" + a + "ffffffff 03 01 00000002"
                        + "00000001 01 00000006 646967657374 00000002 6d65  0000001f 00");
        assertForm(
                new ClientRequest.Create(
                        "/a",
                        null,
                        CreateMode.PERSISTENT,
                        null,
                        258L,
                        EnumSet.of(CreateOption.PARENTS, CreateOption.OR_GET),
                        null),
                "0000000000000000 06" + a + "ffffffff 00 00 0000000000000102 03");
        assertForm(
                new ClientRequest.Create(
                        "/a",
                        null,
                        CreateMode.PERSISTENT_SEQUENTIAL,
                        null,
                        null,
                        Set.of(CreateOption.LONG_SEQUENCE),
                        null),
                "0000000000000000 06" + a + "ffffffff 02 00 0000000000000000 04");
        assertForm(new ClientRequest.SetData(A, new byte[] {1}, 7, STAMP), stamp + "02" + a + "00000001 01 00000007");
        assertForm(new ClientRequest.Delete(A, -1, null), "0000000000000000 03" + a + "ffffffff");
        assertForm(
                new ClientRequest.SetData(A, new byte[] {1}, 7, true, STAMP),
                stamp + "08" + a + "00000001 01 00000007");
        assertForm(new ClientRequest.Delete(A, -1, true, null), "0000000000000000 09" + a + "ffffffff");
        assertForm(
                new ClientRequest.Multi(
                        List.of(
                                new Operation.Check(A, 2),
                                new Operation.DeleteSubtree(A, true),
                                new Operation.Create("/a", new byte[0], CreateMode.PERSISTENT, null)),
                        null),
                "0000000000000000 00000003 04" + a + "00000002 07" + a + "01 01" + a + "00000000 00 00");
        assertForm(
                new ClientRequest.GetData(A, 4, null, ZXID, new ReadStamp(new SessionId(5), 3, null, true)),
                "0000000000000005 0000000000000003 0000000000000000 03" + a + "00000004 ffffffff 0000000000000009");
        assertForm(
                new ClientRequest.Exists(A, new ReadStamp(null, 0, ZXID)),
                "0000000000000000 0000000000000000 0000000000000009 00" + a);
        assertForm(new ClientRequest.Sync(ReadStamp.NONE), "00".repeat(25));
    }

    @Test
    void aclSubtreeAndConditionalWritesHaveTheDocumentedForm() {
        String stamp = "0000000000000005 0000000000000003 0000000000000001";
        String a = "00000002 2f61";
        assertForm(
                new ClientRequest.SetAcl(A, List.of(Acl.OPEN), 7, STAMP),
                stamp + "05" + a + "01 00000001 0000001f 00 00000007");
        assertForm(new ClientRequest.SetAcl(A, null, null, null), "0000000000000000 05" + a + "00 ffffffff");
        assertForm(new ClientRequest.DeleteSubtree(A, true, STAMP), stamp + "07" + a + "01");
        assertForm(
                new ClientRequest.When(
                        List.of(
                                Condition.exists("/a"),
                                Condition.absent("/a"),
                                Condition.version("/a", 7),
                                Condition.czxid("/a", ZXID),
                                Condition.data("/a", new byte[] {1})),
                        List.of(new Operation.Delete(A, -1)),
                        List.of(),
                        STAMP),
                stamp + "00000005 01" + a + "02" + a + "03" + a + "00000007 04" + a + "0000000000000009 05" + a
                        + "00000001 01" + "01 00000001 03" + a + "ffffffff" + "00");
        assertForm(new ClientRequest.CloseSession(STAMP), stamp);
        assertForm(new ClientRequest.Heartbeat(new SessionId(5)), "0000000000000005");
    }

    @Test
    void readsOfSeveralZnodesHaveTheDocumentedForm() {
        String stamp = "00".repeat(25);
        String a = "00000002 2f61";
        assertForm(new ClientRequest.GetAcl(A, ReadStamp.NONE), stamp + a);
        assertForm(
                new ClientRequest.MultiRead(
                        List.of(
                                new ReadOperation.Get(A),
                                new ReadOperation.Exists(A),
                                new ReadOperation.Children(A),
                                new ReadOperation.GetAcl(A)),
                        ReadStamp.NONE),
                stamp + "00000004 01" + a + "02" + a + "03" + a + "04" + a);
        assertForm(
                new ClientRequest.ListChildren(A, "b", 100, true, ReadStamp.NONE),
                stamp + a + "00000001 62 00000064 01");
        assertForm(
                new ClientRequest.ListChildren(A, null, null, false, ReadStamp.NONE),
                stamp + a + "ffffffff ffffffff 00");
        assertForm(
                new ClientRequest.Children(A, "b", 100, 7L, ReadStamp.NONE),
                stamp + a + "00000001 62 00000064 01 0000000000000007");
        assertForm(new ClientRequest.Children(A, null, null, ReadStamp.NONE), stamp + a + "ffffffff ffffffff 00");
        assertForm(new ClientRequest.Unpin(7), "0000000000000007");
    }

    @Test
    void recipeOperationsHaveTheDocumentedForm() {
        assertOperation(
                new RecipeOperation.Lock(A, LockKind.EXCLUSIVE, 1, 1, null), "0a", "00 00000001 00000001 ffffffff");
        assertOperation(
                new RecipeOperation.Lock(A, LockKind.SHARED, 1, 1, null), "0a", "01 00000001 00000001 ffffffff");
        assertOperation(
                new RecipeOperation.Lock(A, LockKind.SHARED, 1, 1, null, true), "15", "01 00000001 00000001 ffffffff");
        assertOperation(
                new RecipeOperation.Lock(A, LockKind.PERMIT, 3, 5, new byte[] {7}),
                "0a",
                "02 00000003 00000005 00000001 07");
        assertOperation(new RecipeOperation.Unlock(A, ZXID), "0b", "0000000000000009");
        assertOperation(new RecipeOperation.Held(A, ZXID), "0c", "0000000000000009");
        assertOperation(
                new RecipeOperation.Enqueue(A, new byte[] {7}, 2, 3L, 4),
                "0d",
                "00000001 07 00000002 0000000000000003 00000004");
        assertOperation(new RecipeOperation.Join(A, new byte[] {7}, true), "0e", "00000001 07 01");
        assertOperation(
                new RecipeOperation.Finish(A, "b", ZXID, Disposition.DONE, 0L, 0L, null),
                "0f",
                "00000001 62 0000000000000009 00 0000000000000000 0000000000000000 ffffffff");
        assertOperation(
                new RecipeOperation.Finish(A, "b", ZXID, Disposition.RETRY, 2L, 3L, null),
                "0f",
                "00000001 62 0000000000000009 01 0000000000000002 0000000000000003 ffffffff");
        assertOperation(
                new RecipeOperation.Finish(A, "b", ZXID, Disposition.FAIL, 0L, 0L, "c"),
                "0f",
                "00000001 62 0000000000000009 02 0000000000000000 0000000000000000 00000001 63");
        assertOperation(
                new RecipeOperation.Finish(A, "b", ZXID, Disposition.RELEASE, 0L, 0L, null),
                "0f",
                "00000001 62 0000000000000009 03 0000000000000000 0000000000000000 ffffffff");
        assertOperation(
                new RecipeOperation.Leave(A, ZXID, List.of(new ClaimId("b", new Zxid(10)))),
                "10",
                "0000000000000009 00000001 00000001 62 000000000000000a");
        assertOperation(new RecipeOperation.Sequence(A, 7), "13", "00000007");
        assertOperation(new RecipeOperation.Versions(A, 7, 2), "16", "0000000700000002");
        assertOperation(new RecipeOperation.Purge(A), "14", "");
        assertOperation(new RecipeOperation.Add(A, -2L), "11", "fffffffffffffffe");
        assertOperation(new RecipeOperation.Put(A, new byte[] {7}), "12", "00000001 07");
        assertForm(
                new ServerReply.MultiDone(ZXID, List.of(new OperationResult.Added(7))),
                "05 0000000000000009 00000001 0d 0000000000000007");
    }

    private static void assertOperation(Operation operation, String kind, String afterPath) {
        assertForm(
                new ClientRequest.Multi(List.of(operation), STAMP),
                "0000000000000005 0000000000000003 0000000000000001 00000001" + kind + "00000002 2f61" + afterPath);
    }

    /** These messages may gain fields, and are too rare for their size to matter. */
    @Test
    void rareMessagesAreEncodedAsJson() {
        assertThat(new String(COMPACT.write(new ClientRequest.Authenticate("digest", new byte[] {1})), UTF_8))
                .isEqualTo("{\"scheme\":\"digest\",\"proof\":\"AQ==\"}");
        assertThat(new String(COMPACT.write(new ServerReply.SettingsChanged(ZXID)), UTF_8))
                .isEqualTo("{\"zxid\":\"9\"}");
    }

    @Test
    void repliesHaveTheDocumentedForm() {
        Stat stat = new Stat(new Zxid(1), new Zxid(2), 3, 4, 5, 6, 7, new SessionId(8), 9, 10, new Zxid(11));
        String stated = "0000000000000001 0000000000000002 0000000000000003 0000000000000004 00000005 00000006"
                + "00000007 0000000000000008 00000009 0000000a 000000000000000b";
        String zxid = "0000000000000009";
        assertForm(new ServerReply.Created(ZXID, A, stat), "02" + zxid + "00000002 2f61" + stated);
        assertForm(new ServerReply.DataSet(ZXID, stat), "03" + zxid + stated);
        assertForm(new ServerReply.Deleted(ZXID), "04" + zxid);
        Previous previous = new Previous(new byte[] {1}, stat);
        assertForm(new ServerReply.DataSet(ZXID, stat, previous), "0b" + zxid + stated + stated + "00000001 01");
        assertForm(new ServerReply.Deleted(ZXID, previous), "0c" + zxid + stated + "00000001 01");
        assertForm(
                new ServerReply.MultiDone(
                        ZXID,
                        List.of(
                                new OperationResult.Created(A, stat),
                                new OperationResult.DataSet(stat),
                                new OperationResult.Deleted(),
                                new OperationResult.SubtreeDeleted(1_000, true),
                                new OperationResult.Checked(),
                                new OperationResult.AclSet(stat))),
                "05" + zxid + "00000006 02 00000002 2f61" + stated + "03" + stated + "04 09 000003e8 01 07 08"
                        + stated);
        assertForm(new ServerReply.Data(ZXID, new byte[] {1}, stat), zxid + stated + "00000001 01");
        assertForm(new ServerReply.Data(ZXID, null, stat), zxid + stated + "ffffffff");
        assertForm(new ServerReply.Existence(ZXID, stat), zxid + "01" + stated);
        assertForm(new ServerReply.Existence(ZXID, null), zxid + "00");
        assertForm(new ServerReply.Synced(ZXID), zxid);
        assertForm(new ServerReply.SessionClosed(ZXID), "01" + zxid);
        assertForm(new ServerReply.AclSet(ZXID, stat), "08" + zxid + stated);
        assertForm(new ServerReply.SubtreeDeleted(ZXID, 7, true), "09" + zxid + "00000007 01");
        assertForm(
                new ServerReply.Chosen(ZXID, true, List.of(new OperationResult.Deleted())),
                "0a" + zxid + "01 00000001 04");
        assertForm(new ServerReply.HeartbeatCounted(ZXID), zxid);
        assertForm(new ServerReply.Unpinned(ZXID), zxid);
        assertForm(new ServerReply.Access(ZXID, null, stat), zxid + "00" + stated);
        assertForm(
                new ServerReply.ChildNames(ZXID, List.of("b"), true, stat, 7L),
                zxid + stated + "00000001 00000001 62 01 01 0000000000000007");
        assertForm(
                new ServerReply.Listed(
                        ZXID,
                        List.of(new ListedChild("b", new byte[] {1}, stat), new ListedChild("c", null, null)),
                        true,
                        stat),
                zxid + "00000002 00000001 62 01" + stated + "00000001 01 00000001 63 00 ffffffff 01" + stated);
        assertForm(
                new ServerReply.ManyRead(
                        ZXID,
                        List.of(
                                new ReadResult.Data(null, stat),
                                new ReadResult.Existence(null),
                                new ReadResult.ChildNames(List.of("b"), stat),
                                new ReadResult.Access(List.of(), stat),
                                new ReadResult.Refused(ErrorCode.NO_AUTH, "no"))),
                zxid + "00000005 01" + stated + "ffffffff 02 00 03" + stated + "00000001 00000001 62 04 01 00000000"
                        + stated + "05 00000307 00000002 6e6f");
    }

    /** Large data between other fields, and at the end. */
    @Test
    void replyWithLargeValuesKeepsTheSurroundingFields() {
        Stat stat = new Stat(new Zxid(1), new Zxid(2), 3, 4, 5, 6, 7, new SessionId(8), 9, 10, new Zxid(11));
        byte[] data = new byte[300_000];
        Arrays.fill(data, (byte) 7);
        ServerReply.Listed listed = new ServerReply.Listed(
                ZXID,
                List.of(
                        new ListedChild("a", data, stat),
                        new ListedChild("b", new byte[] {1}, stat),
                        new ListedChild("c", data, stat)),
                false,
                stat);
        byte[] bytes = COMPACT.write(listed);
        assertThat(COMPACT.readReply(ServerReply.Listed.class, bytes, 0, bytes.length))
                .usingRecursiveComparison()
                .isEqualTo(listed);
    }

    /** A newer peer may have more error codes. */
    @Test
    void unknownErrorInAMultiReadDecodesAsOutcomeUnknown() {
        byte[] bytes =
                COMPACT.write(new ServerReply.ManyRead(ZXID, List.of(new ReadResult.Refused(ErrorCode.NO_AUTH, ""))));
        bytes[bytes.length - 5] = 1; // the code is 0x301 otherwise
        bytes[bytes.length - 6] = 9;
        assertThat(COMPACT.readReply(ServerReply.ManyRead.class, bytes, 0, bytes.length)
                        .results())
                .containsExactly(new ReadResult.Refused(ErrorCode.OUTCOME_UNKNOWN, ""));
    }

    /** @param hex the expected bytes; spaces are ignored */
    private static void assertForm(Object message, String hex) {
        assertThat(HexFormat.of().formatHex(COMPACT.write(message))).isEqualTo(hex.replace(" ", ""));
    }

    /** Otherwise a different string would be stored. */
    @Test
    void invalidUtf8IsRejected() {
        byte[] bytes = COMPACT.write(new ClientRequest.Create(
                "/a", null, CreateMode.PERSISTENT, List.of(new Acl(Acl.READ, new Identity("x", "y"))), null));
        bytes[bytes.length - 1] = (byte) 0xff;
        assertThatThrownBy(() -> COMPACT.readRequest(ClientRequest.Create.class, bytes, 0, bytes.length))
                .hasMessage("the data is not in the compact format: an encoded string is not valid UTF-8");
    }

    @ParameterizedTest
    @MethodSource("fixedRequests")
    void truncatedOrTrailingBytesAreMalformed(ClientRequest request) throws Exception {
        byte[] bytes = COMPACT.write(request);
        for (int length = 0; length <= bytes.length + 1; length++) {
            byte[] other = Arrays.copyOf(bytes, length);
            if (length != bytes.length) {
                assertThatThrownBy(() -> COMPACT.readRequest(request.getClass(), other, 0, other.length))
                        .isInstanceOfSatisfying(
                                MalformedRequestException.class,
                                refused -> assertThat(refused.code()).isEqualTo(ErrorCode.MALFORMED))
                        .hasMessageStartingWith("the data is not in the compact format: ");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("requests")
    void corruptRequestDecodesOrFailsAsMalformed(ClientRequest request) throws Exception {
        byte[] bytes = COMPACT.write(request);
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 5_000; i++) {
            byte[] damaged = bytes.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
            try {
                COMPACT.write(COMPACT.readRequest(request.getClass(), damaged, 0, damaged.length));
            } catch (MalformedRequestException expected) {
                assertThat(expected).hasMessageMatching("(?s).+");
            }
        }
    }

    @Test
    void recordValidationErrorIsReportedWithItsMessage() throws Exception {
        byte[] bytes = COMPACT.write(new ClientRequest.Delete(ZnodePath.of("/a"), -1, null));
        bytes[bytes.length - 1 - Integer.BYTES] = '.';
        assertThatThrownBy(() -> COMPACT.readRequest(ClientRequest.Delete.class, bytes, 0, bytes.length))
                .isInstanceOfSatisfying(
                        MalformedRequestException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.BAD_ARGUMENTS))
                .hasMessage(catchThrowable(() -> ZnodePath.of("/.")).getMessage());
    }

    @Test
    void operationMustMatchTheRoute() throws Exception {
        byte[] bytes = COMPACT.write(new ClientRequest.Delete(ZnodePath.of("/a"), -1, null));
        assertThatThrownBy(() -> COMPACT.readRequest(ClientRequest.SetData.class, bytes, 0, bytes.length))
                .hasMessage(
                        "the data is not in the compact format: the operation type in the request does not match the request's route");
    }

    @Test
    void streamsHaveNoCompactForm() {
        String why = "streams have no compact encoding; use the connection's format (JSON or CBOR)";
        assertThatThrownBy(() -> COMPACT.readRequest(ClientRequest.Watch.class, new byte[8], 0, 8))
                .isInstanceOf(MalformedRequestException.class)
                .hasMessage(why);
        assertThatThrownBy(() -> COMPACT.write(new WatchItem.Started(ZXID)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(why);
        assertThatThrownBy(() -> COMPACT.readReply(WatchItem.class, new byte[8], 0, 8))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(why);
    }

    @Test
    void replyOfTheWrongTypeIsRejected() throws Exception {
        byte[] bytes = COMPACT.write(new ServerReply.Deleted(Zxid.of(1, 2)));
        assertThatThrownBy(() -> COMPACT.readReply(ServerReply.DataSet.class, bytes, 0, bytes.length))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("cannot decode the reply as DataSet: ");
    }

    @Test
    void findsTheStampOfAMalformedWrite() throws Exception {
        byte[] whole = COMPACT.write(new ClientRequest.Delete(ZnodePath.of("/a"), -1, STAMP));
        assertThat(COMPACT.findStamp(new ByteArrayInputStream(whole, 0, 24))).isEqualTo(STAMP);
        assertThat(COMPACT.findStamp(new ByteArrayInputStream(whole, 0, 23))).isNull();
        assertThat(COMPACT.findStamp(new ByteArrayInputStream(new byte[40]))).isNull();
        whole[15] = 0; // cxid 0
        assertThat(COMPACT.findStamp(new ByteArrayInputStream(whole))).isNull();
    }
}
