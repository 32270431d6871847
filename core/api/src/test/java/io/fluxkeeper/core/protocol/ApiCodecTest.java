package io.fluxkeeper.core.protocol;

import static io.fluxkeeper.core.znode.CreateOption.LONG_SEQUENCE;
import static io.fluxkeeper.core.znode.CreateOption.OR_GET;
import static io.fluxkeeper.core.znode.CreateOption.PARENTS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** API records round-trip in both formats, and malformed input produces a clear error message. */
class ApiCodecTest {
    private static final ApiCodec JSON = ApiCodec.of(ApiCodec.Format.JSON);
    private static final ApiCodec CBOR = ApiCodec.of(ApiCodec.Format.CBOR);

    private static final Zxid ZXID = Zxid.of(4_000_000, 17); // beyond 53 bits
    private static final SessionId SESSION = new SessionId(Long.MAX_VALUE);
    private static final ZnodePath PATH = ZnodePath.of("/locks/a-\u00e4");
    private static final byte[] DATA = {0, 1, -1, 127, -128};
    private static final Stat STAT =
            new Stat(ZXID, ZXID.next(), Long.MAX_VALUE, -1, 3, 4, 5, SESSION, 5, 7, ZXID.next());
    private static final WriteStamp STAMP = new WriteStamp(SESSION, Long.MAX_VALUE, Long.MAX_VALUE - 1);
    private static final ReadStamp FRESH = new ReadStamp(SESSION, 9, ZXID);
    private static final List<Acl> ACL = List.of(new Acl(Acl.READ, new Identity("digest", "me:x")), Acl.OPEN);

    static Stream<ClientRequest> requests() {
        return Stream.of(
                new ClientRequest.OpenSession(4_000, null, null, null),
                new ClientRequest.GetAcl(PATH, FRESH),
                new ClientRequest.Create("/a", DATA, CreateMode.PERSISTENT, null, 60_000L, null, STAMP),
                new ClientRequest.Create(
                        "/a/b", DATA, CreateMode.PERSISTENT, ACL, null, EnumSet.of(PARENTS, OR_GET), null),
                new ClientRequest.Create(
                        "/a/b-", null, CreateMode.EPHEMERAL_SEQUENTIAL, null, null, Set.of(LONG_SEQUENCE), STAMP),
                new ClientRequest.DeleteSubtree(PATH, true, STAMP),
                new ClientRequest.When(
                        List.of(
                                Condition.exists("/a"),
                                Condition.absent("/a"),
                                Condition.version("/a", 7),
                                Condition.czxid("/a", ZXID),
                                Condition.unchanged("/a", STAT),
                                Condition.data("/a", DATA),
                                Condition.data("/a", null)),
                        List.of(new Operation.Create("/m", DATA, CreateMode.EPHEMERAL, ACL)),
                        List.of(new Operation.SetData(PATH, null, 1)),
                        STAMP),
                new ClientRequest.When(List.of(Condition.exists("/a")), List.of(), List.of(), null),
                new ClientRequest.SetAcl(PATH, ACL, 2, STAMP),
                new ClientRequest.SetAcl(PATH, null, null, null),
                new ClientRequest.Authenticate("digest", DATA),
                new ClientRequest.WhoAmI(),
                new ClientRequest.OpenSession(4_000, SESSION, new byte[16], ZXID),
                new ClientRequest.Heartbeat(SESSION),
                new ClientRequest.CloseSession(STAMP),
                new ClientRequest.Create("/a", null, CreateMode.PERSISTENT, null, null),
                new ClientRequest.Create("/a/", new byte[0], CreateMode.EPHEMERAL_SEQUENTIAL, ACL, STAMP),
                new ClientRequest.SetData(PATH, DATA, 7, STAMP),
                new ClientRequest.SetData(PATH, null, -1, null),
                new ClientRequest.Delete(PATH, 7, STAMP),
                new ClientRequest.SetData(PATH, DATA, 7, true, STAMP),
                new ClientRequest.Delete(PATH, 7, true, STAMP),
                new ClientRequest.Multi(
                        List.of(
                                new Operation.Create("/m", DATA, CreateMode.EPHEMERAL, ACL),
                                new Operation.SetData(PATH, null, 1),
                                new Operation.Delete(PATH, -1),
                                new Operation.DeleteSubtree(PATH, false),
                                new Operation.SetData(PATH, null, 1, true),
                                new Operation.Delete(PATH, -1, true),
                                new Operation.Check(PATH, 2),
                                new Operation.SetAcl(PATH, ACL, 3)),
                        STAMP),
                new ClientRequest.GetData(PATH, ReadStamp.NONE),
                new ClientRequest.GetData(PATH, FRESH),
                new ClientRequest.GetData(PATH, 7, 1 << 20, ZXID, FRESH),
                new ClientRequest.Exists(PATH, FRESH),
                new ClientRequest.Children(PATH, null, null, ReadStamp.NONE),
                new ClientRequest.Children(PATH, "b", 100, FRESH),
                new ClientRequest.Children(PATH, "b", 100, Long.MAX_VALUE, FRESH),
                new ClientRequest.MultiRead(
                        List.of(
                                new ReadOperation.Get(PATH),
                                new ReadOperation.Exists(PATH),
                                new ReadOperation.Children(PATH),
                                new ReadOperation.GetAcl(PATH)),
                        FRESH),
                new ClientRequest.ListChildren(PATH, null, null, false, ReadStamp.NONE),
                new ClientRequest.ListChildren(PATH, "b", 100, true, FRESH),
                new ClientRequest.Unpin(Long.MAX_VALUE),
                new ClientRequest.GetHistory(PATH, null, null, 0, null, ReadStamp.NONE),
                new ClientRequest.GetHistory(PATH, ZXID, 10, 5, 100, FRESH),
                new ClientRequest.GetPast(PATH, null, null, false, null, 0, null, ReadStamp.NONE),
                new ClientRequest.GetPast(PATH, PointInTime.of(ZXID), 2, true, PATH + "/", 5, 100, FRESH),
                new ClientRequest.GetPast(PATH, PointInTime.ofEpochMillis(Long.MAX_VALUE), 0, false, null, 0, 0, FRESH),
                new ClientRequest.ListOwned(PATH, FRESH),
                new ClientRequest.ListOwned(null, FRESH),
                new ClientRequest.CheckAcl(PATH, ACL, FRESH),
                new ClientRequest.Exists(PATH, new ReadStamp(SESSION, 9, ZXID, true)),
                new ClientRequest.Sync(FRESH),
                new ClientRequest.Watch(
                        PATH,
                        WatchScope.SUBTREE,
                        2,
                        Set.of(EventType.CREATED, EventType.DELETED),
                        new ChangePosition(ZXID, 3),
                        PATH,
                        true,
                        false,
                        SESSION,
                        ZXID),
                new ClientRequest.Watch(
                        PATH, WatchScope.ZNODE, null, null, ChangePosition.after(ZXID), null, false, true, null, null),
                new ClientRequest.Observe(PATH, 0, new ChangePosition(ZXID, 3), PATH, true, SESSION, ZXID),
                new ClientRequest.Observe(PATH, null, null, null, false, null, null),
                new ClientRequest.Multi(
                        List.of(
                                new RecipeOperation.Lock(PATH, LockKind.PERMIT, 2, 5, DATA, true),
                                new RecipeOperation.Unlock(PATH, ZXID),
                                new RecipeOperation.Held(PATH, ZXID),
                                new RecipeOperation.Enqueue(PATH, DATA, 7, RecipeOperation.DELAY_MILLIS_MAX, 9),
                                new RecipeOperation.Join(PATH, DATA, true),
                                new RecipeOperation.Finish(
                                        PATH, "e", ZXID, RecipeOperation.Disposition.RETRY, 1L, 2L, null),
                                new RecipeOperation.Finish(
                                        PATH, "e", ZXID, RecipeOperation.Disposition.FAIL, 0L, 0L, "why"),
                                new RecipeOperation.Leave(PATH, ZXID, List.of(new ClaimId("e", ZXID))),
                                new RecipeOperation.Sequence(PATH, 7),
                                new RecipeOperation.Versions(PATH, 7, 2),
                                new RecipeOperation.Purge(PATH),
                                new RecipeOperation.Add(PATH, Long.MIN_VALUE),
                                new RecipeOperation.Put(PATH, DATA),
                                new RecipeOperation.Put(PATH, null)),
                        STAMP),
                new RecipeRequest.Lock(
                        List.of(new RecipeRequest.Target(PATH, LockKind.PERMIT, 2, 3)), DATA, STAMP, null, null),
                new RecipeRequest.Lock(
                        List.of(new RecipeRequest.Target(PATH, LockKind.SHARED, 1, 1)), null, null, SESSION, ZXID),
                new RecipeRequest.Consume(PATH, DATA, true, List.of(), STAMP, null, null),
                new RecipeRequest.Consume(PATH, null, false, List.of(new ClaimId("e", ZXID)), null, SESSION, ZXID),
                new ClientRequest.EnsembleStatus(),
                new ClientRequest.ListMembers(),
                new ClientRequest.ListSettings(),
                new ClientRequest.ChangeSettings(Map.of("ephemeralsMax", Long.MAX_VALUE)),
                new ClientRequest.ListClients(null, null),
                new ClientRequest.ListClients(Long.MAX_VALUE, 7),
                new ClientRequest.MeasurePeer(),
                new ClientRequest.MeasureLoad(60),
                new ClientRequest.Relay(new PeerId(2), "peer.load", null, null, 5),
                new ClientRequest.BeginReadOnly(),
                new ClientRequest.HandOver(null),
                new ClientRequest.Relay(new PeerId(2), "peer.clients", 5L, null),
                new ClientRequest.HandOver(new PeerId(3)));
    }

    static Stream<Object> replies() {
        return Stream.of(
                new ServerReply.SessionOpened(ZXID, SESSION, DATA, 4_000, Long.MAX_VALUE, 1_000),
                new ServerReply.HeartbeatCounted(ZXID),
                new ServerReply.SessionClosed(ZXID),
                new ServerReply.Created(ZXID, PATH, STAT),
                new ServerReply.DataSet(ZXID, STAT),
                new ServerReply.Deleted(ZXID),
                new ServerReply.DataSet(ZXID, STAT, new Previous(DATA, STAT)),
                new ServerReply.Deleted(ZXID, new Previous(null, STAT)),
                new ServerReply.MultiDone(
                        ZXID,
                        List.of(
                                new OperationResult.Created(PATH, STAT),
                                new OperationResult.DataSet(STAT),
                                new OperationResult.Deleted(),
                                new OperationResult.SubtreeDeleted(1_000, true),
                                new OperationResult.DataSet(STAT, new Previous(DATA, STAT)),
                                new OperationResult.Deleted(new Previous(null, STAT)),
                                new OperationResult.Checked(),
                                new OperationResult.Added(Long.MIN_VALUE),
                                new OperationResult.AclSet(STAT))),
                new ServerReply.Data(ZXID, DATA, STAT),
                new ServerReply.Data(ZXID, null, STAT),
                new ServerReply.Existence(ZXID, STAT),
                new ServerReply.Existence(ZXID, null),
                new ServerReply.ChildNames(ZXID, List.of("a", "b"), true, STAT),
                new ServerReply.ChildNames(ZXID, List.of("a"), true, STAT, Long.MAX_VALUE),
                new ServerReply.ManyRead(
                        ZXID,
                        List.of(
                                new ReadResult.Data(DATA, STAT),
                                new ReadResult.Data(null, STAT),
                                new ReadResult.Existence(STAT),
                                new ReadResult.Existence(null),
                                new ReadResult.ChildNames(List.of("a", "b"), STAT),
                                new ReadResult.Access(ACL, STAT),
                                new ReadResult.Refused(ErrorCode.NO_AUTH, "not for you"))),
                new ServerReply.Listed(
                        ZXID, List.of(new ListedChild("a", DATA, STAT), new ListedChild("b", null, null)), true, STAT),
                new ServerReply.Unpinned(ZXID),
                new ServerReply.Past(
                        ZXID,
                        PointInTime.of(ZXID),
                        List.of(
                                PastEntry.unknown(PATH, PastEntry.Status.DENIED),
                                new PastEntry(
                                        PATH,
                                        PastEntry.Status.KNOWN,
                                        new PastZnode(STAT, DATA, ACL, true, null, 3),
                                        new PastZnode(STAT, null, null, false, 9L, 0),
                                        true,
                                        true,
                                        ACL)),
                        PATH + "/",
                        new PastReach(ZXID, 7, PATH),
                        PATH),
                new ServerReply.History(
                        ZXID,
                        List.of(
                                new HistoryEntry(ZXID, EventType.DELETED, null, null),
                                new HistoryEntry(ZXID, EventType.CREATED, STAT, new byte[] {1})),
                        ZXID,
                        ZXID),
                new ServerReply.Owned(ZXID, List.of(PATH), true),
                new ServerReply.Synced(ZXID),
                new ServerReply.AclSet(ZXID, STAT),
                new ServerReply.SubtreeDeleted(ZXID, 7, false),
                new ServerReply.Chosen(ZXID, true, List.of(new OperationResult.DataSet(STAT))),
                new ServerReply.Access(ZXID, ACL, STAT),
                new ServerReply.Access(ZXID, null, STAT),
                new ServerReply.AclChecked(ZXID, ACL),
                new ServerReply.WhoIs(ZXID, List.of(Identity.ANYONE)),
                new ServerReply.Status(
                        ZXID, new PeerId(1), "LEADING", 4, new PeerId(255), true, ZXID, 1, 2, 3, 4, "0.1", "all well"),
                new ServerReply.Status(ZXID, new PeerId(1), "LOOKING", 4, null, false, ZXID, 1, 2, 3, 4, "0.1", null),
                new ServerReply.Members(
                        ZXID,
                        7,
                        List.of(
                                new ServerReply.Member(new PeerId(1), "a:1:2", "voter", true),
                                new ServerReply.Member(new PeerId(2), null, "none", true))),
                new ServerReply.Members(ZXID, null, List.of()),
                new ServerReply.Settings(
                        ZXID,
                        List.of(
                                new ServerReply.SettingValue("a", Long.MIN_VALUE, 0L, Long.MAX_VALUE),
                                new ServerReply.SettingValue("b", 1, null, null)),
                        List.of(
                                new ServerReply.PeerVersion(new PeerId(1), 2),
                                new ServerReply.PeerVersion(new PeerId(2), null))),
                new ServerReply.SettingsChanged(ZXID),
                new ServerReply.Clients(
                        ZXID,
                        new PeerId(1),
                        List.of(
                                new ServerReply.ConnectedClient(
                                        Long.MAX_VALUE,
                                        "fluxkeeper",
                                        "10.0.0.1:4711",
                                        List.of(Identity.ANYONE),
                                        5,
                                        List.of(SESSION),
                                        Long.MAX_VALUE,
                                        6),
                                new ServerReply.ConnectedClient(8, "zookeeper", null, List.of(), 5, List.of(), 0, 0)),
                        true),
                new ServerReply.Measured(ZXID, new PeerId(1), 256, 1_000, Long.MAX_VALUE, 1L << 40),
                new ServerReply.Load(
                        ZXID,
                        new PeerId(1),
                        5,
                        10_000,
                        true,
                        new LoadCounts(1, 2, 3, 4, 5, Long.MAX_VALUE),
                        List.of(new ClientLoad(
                                "10.0.0.1:4711",
                                "zookeeper",
                                SESSION,
                                List.of(Identity.SUPER),
                                2,
                                true,
                                "/a/**",
                                LoadCounts.ZERO)),
                        List.of(new PathLoad("/a/**", "10.0.0.1:4711", LoadCounts.ZERO)),
                        null),
                new ServerReply.HandedOver(ZXID),
                ServerReply.Relayed.empty(ZXID, "silent"),
                ServerReply.Refused.of(ZXID, ErrorCode.TOO_BUSY, "later"),
                new ServerReply.Refused(ZXID, ErrorCode.BAD_VERSION, "/a", "no", 3, 1L, Long.MAX_VALUE, null),
                new ServerReply.Refused(
                        ZXID, ErrorCode.SUBSCRIBER_STALLED, null, "no", null, null, null, new ChangePosition(ZXID, 1)),
                new RecipeItem.Queued(ZXID.next(), ZXID),
                new RecipeItem.Granted(ZXID.next(), ZXID, List.of(PATH)),
                new RecipeItem.Lost(ZXID.next(), ZXID),
                new RecipeItem.Joined(ZXID.next(), ZXID),
                new RecipeItem.Claimed(ZXID.next(), "e", ZXID, 2, 3, DATA),
                new RecipeItem.Claimed(ZXID.next(), "e", ZXID, 0, 1, null),
                new WatchItem.Started(ZXID),
                new WatchItem.Changed(ZXID, 2, true, EventType.DATA_CHANGED, PATH, STAT, DATA),
                new WatchItem.Changed(ZXID, 2, false, EventType.DELETED, PATH, null, null),
                new WatchItem.Bookmark(ZXID),
                new WatchItem.Reset(ZXID),
                new WatchItem.Present(ZXID, PATH, STAT, DATA),
                new WatchItem.Present(ZXID, PATH, null, null),
                new WatchItem.Exact(ZXID));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void everyRequestRoundTripsInJsonAndCbor(ClientRequest request) throws Exception {
        for (ApiCodec codec : List.of(JSON, CBOR)) {
            byte[] bytes = codec.write(request);
            assertThat(codec.readRequest(request.getClass(), bytes, 0, bytes.length))
                    .usingRecursiveComparison()
                    .isEqualTo(request);
        }
    }

    @ParameterizedTest
    @MethodSource("replies")
    void everyReplyAndWatchItemRoundTripsInJsonAndCbor(Object reply) {
        Class<?> type = reply instanceof WatchItem ? WatchItem.class : reply.getClass();
        for (ApiCodec codec : List.of(JSON, CBOR)) {
            byte[] bytes = codec.write(reply);
            assertThat((Object) codec.readReply(type, bytes, 0, bytes.length))
                    .usingRecursiveComparison()
                    .isEqualTo(reply);
        }
    }

    @Test
    void roundTripsCoverEveryPermittedRecord() {
        Set<Class<?>> seen = Stream.concat(requests(), replies())
                .flatMap(message -> Stream.concat(Stream.of(message), partsOf(message).stream()))
                .map(Object::getClass)
                .collect(Collectors.toSet());
        Set<Class<?>> permitted = new LinkedHashSet<>();
        for (Class<?> family : List.of(
                ClientRequest.class,
                ServerReply.class,
                WatchItem.class,
                Operation.class,
                OperationResult.class,
                ReadOperation.class,
                ReadResult.class,
                Condition.class)) {
            collectRecords(family, permitted);
        }
        permitted.remove(RecipeItem.End.class); // never sent
        assertThat(permitted).hasSizeGreaterThan(30);
        assertThat(seen).containsAll(permitted);
    }

    private static List<?> partsOf(Object message) {
        if (message instanceof ClientRequest.Multi multi) {
            return multi.operations();
        } else if (message instanceof ServerReply.MultiDone done) {
            return done.results();
        } else if (message instanceof ClientRequest.MultiRead read) {
            return read.reads();
        } else if (message instanceof ServerReply.ManyRead read) {
            return read.results();
        }
        return message instanceof ClientRequest.When choice ? choice.when() : List.of();
    }

    private static void collectRecords(Class<?> type, Set<Class<?>> into) {
        if (type.isRecord()) {
            into.add(type);
        } else if (type != ServerReply.ForZooKeeper.class) { // never encoded as JSON or CBOR
            Arrays.stream(type.getPermittedSubclasses()).forEach(sub -> collectRecords(sub, into));
        }
    }

    @Test
    void everyRequestHasItsRoute() {
        assertThat(requests().map(Routes::of).distinct()).hasSameSizeAs(Routes.ALL);
        assertThat(Routes.named("znode.create")).isSameAs(Routes.ZNODE_CREATE);
        assertThat(Routes.named("znode.nope")).isNull();
    }

    @Test
    void jsonWrites64BitNumbersAsDecimalStringsAndSmallOnesAsNumbers() throws Exception {
        JsonNode created = new ObjectMapper().readTree(JSON.write(new ServerReply.Created(ZXID, PATH, STAT)));
        assertThat(created.get("zxid").isTextual()).isTrue();
        assertThat(created.get("zxid").asText()).isEqualTo(Long.toString(ZXID.value()));
        assertThat(created.get("path").asText()).isEqualTo(PATH.value());
        JsonNode stat = created.get("stat");
        assertThat(stat.get("ctime").isTextual()).isTrue();
        assertThat(stat.get("ephemeralOwner").asText()).isEqualTo("9223372036854775807");
        assertThat(stat.get("version").isInt()).isTrue();
        JsonNode refused = new ObjectMapper()
                .readTree(JSON.write(new ServerReply.Refused(
                        ZXID, ErrorCode.BAD_VERSION, null, "no", null, 1L, Long.MAX_VALUE, null)));
        assertThat(refused.get("actual").isTextual()).isTrue();
    }

    @Test
    void cborUsesNativeNumbersAndByteStrings() throws Exception {
        JsonNode data = new CBORMapper().readTree(CBOR.write(new ServerReply.Data(ZXID, DATA, STAT)));
        assertThat(data.get("zxid").isIntegralNumber()).isTrue();
        assertThat(data.get("data").isBinary()).isTrue();
        assertThat(data.get("stat").get("ephemeralOwner").asLong()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void jsonAccepts64BitNumbersAsStringOrNumber() throws Exception {
        String asText = "{\"session\":\"9223372036854775807\"}";
        String asNumber = "{\"session\":9223372036854775807}";
        assertThat(request(ClientRequest.Heartbeat.class, asText)).isEqualTo(new ClientRequest.Heartbeat(SESSION));
        assertThat(request(ClientRequest.Heartbeat.class, asNumber)).isEqualTo(new ClientRequest.Heartbeat(SESSION));
    }

    @Test
    void nullDataIsLeftOutAndEmptyDataIsNot() throws Exception {
        assertThat(text(JSON.write(new ClientRequest.SetData(PATH, null, 1, null))))
                .doesNotContain("data");
        assertThat(text(JSON.write(new ClientRequest.SetData(PATH, new byte[0], 1, null))))
                .contains("\"data\":\"\"");
        assertThat(request(ClientRequest.SetData.class, "{\"path\":\"/a\",\"data\":null}")
                        .data())
                .isNull();
        assertThat(request(ClientRequest.SetData.class, "{\"path\":\"/a\",\"data\":\"\"}")
                        .data())
                .isEmpty();
    }

    @Test
    void omittedRequestFieldsGetTheirDefaults() throws Exception {
        ClientRequest.Create create = request(ClientRequest.Create.class, "{\"path\":\"/a\"}");
        assertThat(create.mode()).isEqualTo(CreateMode.PERSISTENT);
        assertThat(create.stamp()).isNull();
        assertThat(request(ClientRequest.GetData.class, "{\"path\":\"/a\"}").stamp())
                .isEqualTo(ReadStamp.NONE);
        assertThat(request(ClientRequest.Watch.class, "{\"path\":\"/a\",\"from\":{\"zxid\":\"7\"}}")
                        .from())
                .isEqualTo(ChangePosition.after(new Zxid(7)));
        assertThat(request(ClientRequest.Delete.class, "{\"path\":\"/a\"}").version())
                .isEqualTo(-1);
        assertThat(request(ClientRequest.CloseSession.class, "{\"stamp\":{\"session\":5,\"cxid\":1}}")
                        .stamp()
                        .acked())
                .isZero();
    }

    @Test
    void emptyPayloadDecodesAsARequestWithoutFields() throws Exception {
        for (ApiCodec codec : List.of(JSON, CBOR)) {
            assertThat(codec.readRequest(ClientRequest.EnsembleStatus.class, new byte[0], 0, 0))
                    .isNotNull();
            assertThat(codec.readRequest(ClientRequest.Sync.class, new byte[0], 0, 0)
                            .stamp())
                    .isEqualTo(ReadStamp.NONE);
        }
    }

    @Test
    void aRequestIsReadFromTheMiddleOfAnArray() throws Exception {
        byte[] request = JSON.write(new ClientRequest.Heartbeat(SESSION));
        byte[] larger = new byte[request.length + 20];
        Arrays.fill(larger, (byte) 'x');
        System.arraycopy(request, 0, larger, 10, request.length);
        assertThat(JSON.readRequest(ClientRequest.Heartbeat.class, larger, 10, request.length))
                .isEqualTo(new ClientRequest.Heartbeat(SESSION));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            {"path":"/a","dta":""}                   | MALFORMED     | unknown field "dta"; valid fields: acl, data, mode, options, path, stamp, ttl
            {"path":"/a","stamp":{"session":1,"cxid":1,"aked":1}} | MALFORMED     | unknown field "stamp.aked"; valid fields: acked, cxid, session
            {}                                       | BAD_ARGUMENTS | required field 'path' is missing
            {"path":7}                               | MALFORMED     | field 'path' must be a string
            {"path":"a"}                             | BAD_ARGUMENTS | a path must start with /: "a"
            {"path":"/a","mode":"SOMETIMES"}         | MALFORMED     | field 'mode' must be one of PERSISTENT, EPHEMERAL, PERSISTENT_SEQUENTIAL, EPHEMERAL_SEQUENTIAL, CONTAINER
            {"path":"/a","mode":""}                  | MALFORMED     | field 'mode' must be one of PERSISTENT, EPHEMERAL, PERSISTENT_SEQUENTIAL, EPHEMERAL_SEQUENTIAL, CONTAINER
            {"path":"/a","mode":1}                   | MALFORMED     | field 'mode' must be one of PERSISTENT, EPHEMERAL, PERSISTENT_SEQUENTIAL, EPHEMERAL_SEQUENTIAL, CONTAINER
            {"path":"/a","mode":"EPHEMERAL"}         | BAD_ARGUMENTS | an ephemeral znode needs a session, but the request has no 'stamp' field to identify the session
            {"path":"/a","data":"%%%"}               | MALFORMED     | field 'data' must be a base64 string
            {"path":"/a","data":5}                   | MALFORMED     | field 'data' must be a base64 string
            {"path":"/a","data":"abc"}               | MALFORMED     | field 'data' must be a base64 string
            {"path":"/a","stamp":{"session":1,"cxid":"x"}}     | MALFORMED     | field 'stamp.cxid' must be a 64-bit integer (a number or a decimal string)
            {"path":"/a","stamp":{"session":1,"cxid":""}}      | MALFORMED     | field 'stamp.cxid' must be a 64-bit integer (a number or a decimal string)
            {"path":"/a","stamp":{"session":1,"cxid":1.5}}     | MALFORMED     | field 'stamp.cxid' must be a 64-bit integer (a number or a decimal string)
            {"path":"/a","stamp":{"session":1,"cxid":9223372036854775808}} | MALFORMED | field 'stamp.cxid' must be a 64-bit integer (a number or a decimal string)
            {"path":"/a","stamp":{"session":1,"cxid":"9223372036854775808"}} | MALFORMED | field 'stamp.cxid' must be a 64-bit integer (a number or a decimal string)
            {"path":"/a","stamp":{"session":-1,"cxid":1}}      | BAD_ARGUMENTS | stamp.session: a session id must not be negative: -1
            {"path":"/a","stamp":{"session":1,"cxid":0}}       | BAD_ARGUMENTS | stamp: write stamp field 'cxid' must be at least 1, not 0
            {"path":"/a","stamp":{"cxid":1}}         | BAD_ARGUMENTS | stamp: required field 'session' is missing
            {"path":"/a","stamp":{"session":1,"cxid":2,"acked":2}}  | BAD_ARGUMENTS | stamp: write stamp field 'acked' (2) must be at least 0 and less than 'cxid' (2)
            {"path":"/a","stamp":{"session":1,"cxid":2,"acked":-1}} | BAD_ARGUMENTS | stamp: write stamp field 'acked' (-1) must be at least 0 and less than 'cxid' (2)
            {"path":"/a","stamp":7}                  | MALFORMED     | field 'stamp' must be an object
            {"path":"/a","acl":{}}                   | MALFORMED     | field 'acl' must be a list
            {"path":"/a","acl":[null]}               | MALFORMED     | field 'acl[0]' must not be null
            {"path":"/a","acl":[{"permissions":1}]}  | BAD_ARGUMENTS | acl[0]: required field 'identity' is missing
            {"path":"/a","acl":[{"permissions":99,"identity":{"scheme":"world","id":"anyone"}}]} | BAD_ARGUMENTS | acl[0]: ACL permissions must be a bit mask from 0 to 31, not 99
            {"path":"/a","acl":[{"permissions":"1"}]} | MALFORMED     | field 'acl[0].permissions' must be a 32-bit integer
            {"path":"/a"                             | MALFORMED     | the data is not valid JSON at line 1, column 13
            {"path":"/a"} x                          | MALFORMED     | the data is not valid JSON at line 1, column 15
            {"path":"/a"} {}                         | MALFORMED     | unexpected data after the end of the object
            {"path":"/a","path":"/b"}                | MALFORMED     | duplicate field: 'path'
            []                                       | MALFORMED     | the data must be an object
            "x"                                      | MALFORMED     | the data must be an object
            7                                        | MALFORMED     | the data must be an object
            null                                     | MALFORMED     | the data must be an object, but is null
            [[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]] | MALFORMED     | the data must be an object
            """)
    void invalidCreateIsRejectedWithAClearMessage(String json, ErrorCode code, String sentence) {
        assertRefusal(ClientRequest.Create.class, json, code, sentence);
    }

    /**
     * The ACL is recorded with every change of the znode and its children, so this limit also bounds the size of a
     * multi's changes.
     */
    @Test
    void aclLengthIsLimited() throws Exception {
        String line = "{\"permissions\":1,\"identity\":{\"scheme\":\"x509\",\"id\":\"%s\"}}";
        String most = String.format(line, "i".repeat(508));
        request(ClientRequest.Create.class, "{\"path\":\"/a\",\"acl\":[" + most + "," + most + "]}");
        assertRefusal(
                ClientRequest.Create.class,
                "{\"path\":\"/a\",\"acl\":[" + most + "," + String.format(line, "i".repeat(509)) + "]}",
                ErrorCode.BAD_ARGUMENTS,
                "the identities of an ACL must total at most 1024 characters, not 1025");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            {"operations":[{"op":"explode","path":"/a"}]}   | MALFORMED     | field 'operations[0].op' has the unknown value "explode"; valid values: create, set, delete, deleteSubtree, check, setAcl, lock, unlock, held, enqueue, join, finish, leave, add, sequence, versions, put, purge
            {"operations":[{"path":"/a"}]}                  | MALFORMED     | field 'operations[0].op' is missing; valid values: create, set, delete, deleteSubtree, check, setAcl, lock, unlock, held, enqueue, join, finish, leave, add, sequence, versions, put, purge
            {"operations":[{"op":"check"}]}                 | BAD_ARGUMENTS | operations[0]: required field 'path' is missing
            {"operations":[{"path":"/","op":"create"}]} | BAD_ARGUMENTS | operations[0]: cannot create the root znode /: it always exists
            {"operations":[{"op":"check","path":"/a","data":""}]} | MALFORMED | unknown field "operations[0].data"; valid fields: path, version
            {"operations":[{"op":"check","path":"/a/"}]}    | BAD_ARGUMENTS | operations[0].path: a path must not end with /: "/a/"
            {"operations":[null]}                           | MALFORMED     | field 'operations[0]' must not be null
            {"operations":[]}                               | BAD_ARGUMENTS | a multi must have 1 to 1000 operations, not 0
            {"operations":[[[[[[[[[[[[[[[[[[[[]]]]]]]]]]]]]]]]]]]]} | MALFORMED | field 'operations[0]' must be an object
            """)
    void invalidMultiIsRejectedWithAClearMessage(String json, ErrorCode code, String sentence) {
        assertRefusal(ClientRequest.Multi.class, json, code, sentence);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            {}                                        | BAD_ARGUMENTS | a transaction must have exactly one of the fields 'operations' and 'when'
            {"when":[],"operations":[]}               | BAD_ARGUMENTS | a transaction must have exactly one of the fields 'operations' and 'when'
            {"operations":[],"then":[]}               | BAD_ARGUMENTS | a transaction with the field 'then' or 'otherwise' must also have the field 'when'
            {"when":[{"path":"/a"}]}                  | MALFORMED     | field 'when[0].is' is missing; valid values: exists, absent, version, czxid, data, unchanged
            {"when":[{"is":"version","path":"/a"}]}   | BAD_ARGUMENTS | when[0]: required field 'version' is missing
            {"when":[{"is":"version","path":"/a","version":-1}]} | BAD_ARGUMENTS | when[0]: the znode version in a condition must be 0 or more, not -1
            {"operations":[],"stamp":{}}              | MALFORMED     | unknown field "stamp"; valid fields: operations, otherwise, then, when
            null                                      | MALFORMED     | the data must be an object, but is null
            """)
    void invalidInstructionsAreRejectedWithAClearMessage(String json, ErrorCode code, String sentence) {
        Throwable refusal = catchThrowable(() -> JSON.readInstructions(json.getBytes(UTF_8)));
        assertThat(refusal).isInstanceOf(MalformedRequestException.class).hasMessage(sentence);
        assertThat(((MalformedRequestException) refusal).code()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            When | {"when":[]}                                         | BAD_ARGUMENTS | field 'when' must have 1 to 1000 conditions, not 0
            When | {"when":[{"is":"exists","path":"/a"}],"then":[{"op":"create","path":"/b","mode":"EPHEMERAL"}]} | BAD_ARGUMENTS | an ephemeral znode needs a session, but the request has no 'stamp' field to identify the session
            OpenSession | {"timeoutMillis":0}                          | BAD_ARGUMENTS | the session timeout (field 'timeoutMillis') must be at least 1, not 0
            OpenSession | {"timeoutMillis":1000,"session":5}           | BAD_ARGUMENTS | fields 'session' and 'password' must both be set to reattach a session, or both be omitted to open a new one
            OpenSession | {"timeoutMillis":1000,"atLeast":-1}          | BAD_ARGUMENTS | atLeast: a zxid must not be negative: -1
            OpenSession | {"timeoutMillis":4294967296}                 | MALFORMED     | field 'timeoutMillis' must be a 32-bit integer
            Heartbeat   | {}                                           | BAD_ARGUMENTS | required field 'session' is missing
            GetData     | {"path":"/a","stamp":{"after":1}}             | BAD_ARGUMENTS | stamp: read stamp field 'after' must be 0 if field 'session' is not set, but is 1
            GetData     | {"path":"/a","stamp":{"session":1,"after":-1}} | BAD_ARGUMENTS | stamp: read stamp field 'after' must be at least 0, but is -1
            Children    | {"path":"/a","limit":0}                      | BAD_ARGUMENTS | field 'limit' (the page size) must be between 1 and 10000, not 0
            Children    | {"path":"/a","limit":10001}                  | BAD_ARGUMENTS | field 'limit' (the page size) must be between 1 and 10000, not 10001
            GetHistory | {"path":"/a","limit":1001}                    | BAD_ARGUMENTS | field 'limit' (the page size) must be between 1 and 1000, not 1001
            GetPast    | {"path":"/a","at":{}}                         | BAD_ARGUMENTS | at: a point in time must have exactly one of 'zxid' and 'timeMillis'
            GetPast    | {"path":"/a","depth":-1}                      | BAD_ARGUMENTS | fields 'depth', 'offset' and 'length' must be at least 0
            GetPast    | {"path":"/a","after":"/b"}                    | BAD_ARGUMENTS | field 'after' must be the 'next' of an earlier page of /a
            GetHistory | {"path":"/a","offset":-1}                     | BAD_ARGUMENTS | fields 'offset' and 'length' must be at least 0
            ListChildren | {"path":"/a","limit":0}                     | BAD_ARGUMENTS | field 'limit' (the page size) must be between 1 and 10000, not 0
            MultiRead   | {"reads":[]}                                 | BAD_ARGUMENTS | a multi-read must have 1 to 1000 reads, not 0
            MultiRead   | {"reads":[{"read":"get"}]}                   | BAD_ARGUMENTS | required field 'path' is missing
            MultiRead   | {"reads":[{"read":"explode","path":"/a"}]}   | MALFORMED     | field 'reads[0].read' has the unknown value "explode"; valid values: get, exists, children, acl
            Watch       | {"path":"/a","scope":"ALL"}                  | MALFORMED     | field 'scope' must be one of ZNODE, CHILDREN, SUBTREE
            Watch       | {"path":"/a","data":1}                       | MALFORMED     | field 'data' must be true or false
            Watch       | {"path":"/a","from":{}}                      | BAD_ARGUMENTS | from: required field 'zxid' is missing
            Watch       | {"path":"/a","from":{"zxid":1,"ordinal":-1}} | BAD_ARGUMENTS | from: change position field 'ordinal' must be at least 0, but is -1
            """)
    void invalidRequestOnOtherRoutesIsRejectedWithAClearMessage(
            String request, String json, ErrorCode code, String sentence) {
        Class<? extends ClientRequest> type = Routes.ALL.stream()
                .<Class<? extends ClientRequest>>map(Routes.Route::request)
                .filter(each -> each.getSimpleName().equals(request))
                .findFirst()
                .orElseThrow();
        assertRefusal(type, json, code, sentence);
    }

    private static final String LIMITS =
            "the data exceeds a parser limit: nesting depth 16, field names of 100 characters, numbers"
                    + " of 20 digits, 15728640 bytes in total";

    private static void assertRefusal(
            Class<? extends ClientRequest> type, String json, ErrorCode code, String sentence) {
        Throwable refusal = catchThrowable(() -> request(type, json));
        assertThat(refusal).isInstanceOf(MalformedRequestException.class).hasMessage(sentence);
        assertThat(((MalformedRequestException) refusal).code()).isEqualTo(code);
        assertThat(refusal.getStackTrace()).isEmpty();
    }

    @Test
    void excessiveNestingIsRejected() {
        String deep = "{\"operations\":[{\"x\":" + "[".repeat(100_000) + "]".repeat(100_000) + ",\"op\":\"check\"}]}";
        assertThatThrownBy(() -> request(ClientRequest.Multi.class, deep)).hasMessage(LIMITS);
    }

    @Test
    void namesAndNumbersBeyondTheirLimitsAreRefused() {
        assertThatThrownBy(() -> request(ClientRequest.Create.class, "{\"" + "n".repeat(101) + "\":1}"))
                .hasMessage(LIMITS);
        assertThatThrownBy(() -> request(ClientRequest.OpenSession.class, "{\"timeoutMillis\":" + "1".repeat(21) + "}"))
                .hasMessage(LIMITS);
    }

    @Test
    void invalidCborIsRejectedWithTheByteOffset() {
        byte[] cut = CBOR.write(new ClientRequest.Heartbeat(SESSION));
        assertThatThrownBy(() -> CBOR.readRequest(ClientRequest.Heartbeat.class, cut, 0, cut.length - 2))
                .hasMessageMatching("the data is not valid CBOR( at byte \\d+)?");
        byte[] noCbor = {(byte) 0xbf, 0x1c};
        assertThatThrownBy(() -> CBOR.readRequest(ClientRequest.Heartbeat.class, noCbor, 0, noCbor.length))
                .hasMessage("the data is not valid CBOR at byte 2");
    }

    @Test
    void untrustedTextInErrorMessagesIsTruncatedAndSanitized() {
        String json = "{\"evil\\u0007\\u202e" + "x".repeat(80) + "\":1,\"path\":\"/a\"}";
        assertThatThrownBy(() -> request(ClientRequest.Delete.class, json))
                .hasMessageStartingWith("unknown field \"evil??xxx")
                .hasMessageContaining("...\"; valid fields:")
                .message()
                .hasSizeLessThan(130);
    }

    @Test
    void cborRejectsTextForBytesAndNumbers() throws Exception {
        CBORMapper mapper = new CBORMapper();
        byte[] textData = mapper.writeValueAsBytes(Map.of("path", "/a", "data", "aGk="));
        assertThatThrownBy(() -> CBOR.readRequest(ClientRequest.SetData.class, textData, 0, textData.length))
                .hasMessage("field 'data' must be a byte string");
        byte[] textNumber = mapper.writeValueAsBytes(Map.of("session", "5"));
        assertThatThrownBy(() -> CBOR.readRequest(ClientRequest.Heartbeat.class, textNumber, 0, textNumber.length))
                .hasMessage("field 'session' must be a 64-bit integer");
    }

    @ParameterizedTest
    @EnumSource(ApiCodec.Format.class)
    void truncatedAndCorruptRequestsDecodeOrFailAsMalformed(ApiCodec.Format format) {
        ApiCodec codec = ApiCodec.of(format);
        Random random = new Random(7);
        requests().forEach(request -> {
            byte[] bytes = codec.write(request);
            for (int cut = 1; cut < bytes.length; cut++) {
                readOrRefuse(codec, request.getClass(), Arrays.copyOf(bytes, cut));
            }
            for (int i = 0; i < 200; i++) {
                byte[] flipped = bytes.clone();
                flipped[random.nextInt(flipped.length)] ^= (byte) (1 << random.nextInt(8));
                readOrRefuse(codec, request.getClass(), flipped);
            }
            for (Routes.Route<?, ?> route : Routes.ALL) {
                readOrRefuse(codec, route.request(), bytes);
            }
        });
    }

    private static void readOrRefuse(ApiCodec codec, Class<? extends ClientRequest> type, byte[] bytes) {
        try {
            codec.readRequest(type, bytes, 0, bytes.length);
        } catch (MalformedRequestException refused) {
            String sentence = refused.getMessage();
            assertThat(!sentence.isEmpty() && sentence.length() < 400)
                    .as(sentence)
                    .isTrue();
            for (String inside : List.of("com.fasterxml", "io.fluxkeeper", "java.")) {
                assertThat(sentence.contains(inside)).as(sentence).isFalse();
            }
        }
    }

    @Test
    void aReplyOfANewerPeerMayHaveMoreFields() {
        byte[] bytes = "{\"zxid\":\"5\",\"mood\":{\"good\":[1]}}".getBytes(UTF_8);
        assertThat(JSON.readReply(ServerReply.Deleted.class, bytes, 0, bytes.length))
                .isEqualTo(new ServerReply.Deleted(new Zxid(5)));
    }

    @Test
    void errorIsOneJsonObjectWithoutNullFields() {
        ServerReply.Refused refused = new ServerReply.Refused(
                new Zxid(12), ErrorCode.BAD_VERSION, "/a", "the version is 3, not 2", null, 2L, 3L, null);
        String json = ApiCodec.writeError(refused);
        assertThat(json)
                .isEqualTo("{\"code\":\"BAD_VERSION\",\"zxid\":\"12\",\"path\":\"/a\","
                        + "\"message\":\"the version is 3, not 2\",\"expected\":\"2\",\"actual\":\"3\"}");
        assertThat(ApiCodec.readError(json)).isEqualTo(refused);
    }

    @Test
    void unknownErrorDecodesAsOutcomeUnknown() {
        assertThat(ApiCodec.readError("{\"code\":\"FROM_THE_FUTURE\",\"zxid\":\"1\",\"message\":\"x\"}")
                        .code())
                .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        assertThat(ApiCodec.readError("not json").code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }

    private static <Q extends ClientRequest> Q request(Class<Q> type, String json) throws MalformedRequestException {
        byte[] bytes = json.getBytes(UTF_8);
        return JSON.readRequest(type, bytes, 0, bytes.length);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    @Test
    void findsTheStampOfAMalformedWrite() {
        WriteStamp stamp = new WriteStamp(new SessionId(7), 3, 2);
        String json = "{\"stamp\":{\"session\":\"7\",\"cxid\":\"3\",\"acked\":\"2\"},\"path\":\"not a path\"";

        assertThat(findStamp(json + "}")).isEqualTo(stamp);
        assertThat(findStamp(json + ",\"unknown\":[{\"a\":1}]}")).isEqualTo(stamp);
        assertThat(findStamp(json + ",\"data\":\"" + "A".repeat(ApiCodec.MESSAGE_BYTES_MAX) + "\"}"))
                .isEqualTo(stamp);
        ApiCodec cbor = ApiCodec.of(ApiCodec.Format.CBOR);
        byte[] bytes = cbor.write(new ClientRequest.CloseSession(stamp));
        assertThat(cbor.findStamp(new ByteArrayInputStream(bytes))).isEqualTo(stamp);
    }

    @Test
    void findsNoStampInInvalidJsonOrIfTheStampIsInvalid() {
        String stamp = "\"stamp\":{\"session\":\"7\",\"cxid\":\"3\",\"acked\":\"2\"}";

        assertThat(findStamp("")).isNull();
        assertThat(findStamp("[1]")).isNull();
        assertThat(findStamp("{}")).isNull();
        assertThat(findStamp("{\"stamp\":null}")).isNull();
        assertThat(findStamp("{" + stamp)).isNull();
        assertThat(findStamp("{" + stamp + "}{}")).isNull();
        assertThat(findStamp("{" + stamp + "," + stamp + "}")).isNull();
        assertThat(findStamp("{" + stamp.replace("\"3\"", "\"0\"") + "}")).isNull();
        assertThat(findStamp("{" + stamp.replace("\"2\"", "\"3\"") + "}")).isNull();
    }

    private static @Nullable WriteStamp findStamp(String json) {
        return ApiCodec.of(ApiCodec.Format.JSON)
                .findStamp(new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)));
    }
}
