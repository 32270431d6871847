package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.protocol.ClaimId;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeOperation.Disposition;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TransactionCodecTest {
    private static final WriteStamp STAMP = new WriteStamp(new SessionId(1L << 41 | 5), 8, 3);

    private static final ZnodePath A = ZnodePath.of("/a");
    private static final Zxid ZXID = new Zxid(9);
    private static final List<Operation> RECIPES = List.of(
            new RecipeOperation.Lock(A, LockKind.PERMIT, 3, 5, new byte[] {7}),
            new RecipeOperation.Unlock(A, ZXID),
            new RecipeOperation.Held(A, ZXID),
            new RecipeOperation.Enqueue(A, new byte[] {7}, 2, 3L, 4),
            new RecipeOperation.Join(A, new byte[] {7}, true),
            new RecipeOperation.Finish(A, "b", ZXID, Disposition.RETRY, 2L, 3L, null),
            new RecipeOperation.Finish(A, "b", ZXID, Disposition.FAIL, 0L, 0L, "c"),
            new RecipeOperation.Leave(A, ZXID, List.of(new ClaimId("b", new Zxid(10)))),
            new RecipeOperation.Sequence(A, 7),
            new RecipeOperation.Versions(A, 7, 2),
            new RecipeOperation.Purge(A),
            new RecipeOperation.Add(A, -2L),
            new RecipeOperation.Put(A, new byte[] {7}));

    static List<Transaction> transactions() {
        List<Operation> operations = new ArrayList<>();
        for (CreateMode mode : CreateMode.values()) {
            operations.add(new Operation.Create("/a/ü", new byte[] {1, 2}, mode, null));
        }
        Acl reader = new Acl(Acl.READ, new Identity("digest", "ann:x"));
        operations.add(new Operation.Create("/a", null, CreateMode.PERSISTENT, List.of(Acl.OPEN, reader)));
        operations.add(new Operation.Create("/a", new byte[0], CreateMode.PERSISTENT, List.of()));
        operations.add(new Operation.Create("/a/", new byte[0], CreateMode.PERSISTENT_SEQUENTIAL, null));
        operations.add(new Operation.SetData(ZnodePath.of("/a"), null, -1));
        operations.add(new Operation.SetData(ZnodePath.of("/"), new byte[100], 7));
        operations.add(new Operation.Delete(ZnodePath.of("/a/b"), 0));
        operations.add(new Operation.Check(ZnodePath.of("/a/b"), Integer.MAX_VALUE));
        operations.add(new Operation.DeleteSubtree(ZnodePath.of("/a/b"), true));
        operations.add(new Operation.SetData(ZnodePath.of("/a/b"), new byte[3], 5, true));
        operations.add(new Operation.Delete(ZnodePath.of("/a/b"), 5, true));
        operations.add(new Operation.SetAcl(ZnodePath.of("/a/b"), null, -1));
        operations.add(new Operation.Create("/t", null, CreateMode.PERSISTENT_SEQUENTIAL, null, 1L << 39));
        operations.add(new Operation.SetAcl(ZnodePath.of("/a"), List.of(Acl.OPEN), 3));
        operations.add(new Operation.Create(
                "/t/u", null, CreateMode.EPHEMERAL, null, null, Set.of(CreateOption.PARENTS, CreateOption.OR_GET)));
        operations.add(new Operation.Create(
                "/t-", null, CreateMode.PERSISTENT_SEQUENTIAL, null, 7L, Set.of(CreateOption.LONG_SEQUENCE)));
        operations.addAll(RECIPES);
        List<Identity> identities = List.of(Identity.ANYONE, new Identity("x509", "CN=ann"));
        byte[] hash = new byte[32];
        hash[31] = -1;
        return Stream.of(
                        new Transaction.Write(STAMP, 99, true, operations, identities),
                        new Transaction.Write(null, 0, false, operations.subList(0, 1), List.of()),
                        new Transaction.Write(null, 0, false, operations.subList(7, 8), List.of(Identity.ANYONE)),
                        new Transaction.When(STAMP, 99, conditions(), operations, operations.subList(0, 1), identities),
                        new Transaction.When(null, 0, conditions().subList(0, 1), List.of(), List.of(), List.of()),
                        new Transaction.OpenSession(-5, hash),
                        new Transaction.AttachSession(new SessionId(4), hash),
                        new Transaction.CloseSession(STAMP, 7),
                        new Transaction.ExpireSession(new SessionId(4), Long.MAX_VALUE),
                        new Transaction.RefusedWrite(STAMP, 7, ErrorCode.INVALID_ACL, "/ü", "no such scheme"),
                        new Transaction.DeleteContainer(ZnodePath.of("/ü/a"), Zxid.of(3, 4)),
                        new Transaction.DeleteExpired(ZnodePath.of("/ü/a"), 1_234_567_890_123L),
                        new Transaction.TruncateChangeLog(),
                        new Transaction.ShrinkUndoLog(),
                        new Transaction.ReplaceUndoBlock("u1", new byte[] {1, 2}),
                        new Transaction.ReplaceUndoBlock("u2", null),
                        new Transaction.Claim(new SessionId(4), 7, A, ZXID, Transaction.Claim.COUNT_MAX, identities),
                        new Transaction.ChangeSettings(new TreeMap<>(Map.of("ü", Long.MIN_VALUE, "b", 2L))))
                .map(body -> new Transaction(
                        1_700_000_000_123L, new Transaction.Origin(new PeerId(255), Long.MAX_VALUE, 1), body))
                .collect(Collectors.toList());
    }

    private static List<Condition> conditions() {
        return List.of(
                Condition.exists("/a"),
                Condition.absent("/ü"),
                Condition.version("/a", Integer.MAX_VALUE),
                Condition.czxid("/a", Zxid.of(3, 4)),
                new Condition.Unchanged(A, ZXID, 2),
                Condition.data("/", null),
                Condition.data("/a", new byte[511]));
    }

    @Test
    void samplesCoverEveryBodyType() {
        assertThat(transactions().stream()
                        .<Class<?>>map(t -> t.body().getClass())
                        .distinct())
                .containsExactlyInAnyOrder(Transaction.Body.class.getPermittedSubclasses());
        assertThat(((Transaction.Write) transactions().get(0).body())
                        .operations().stream().<Class<?>>map(Object::getClass).distinct())
                .containsExactlyInAnyOrderElementsOf(Stream.of(Operation.class, RecipeOperation.class)
                        .flatMap(family -> Stream.of(family.getPermittedSubclasses()))
                        .filter(kind -> kind != RecipeOperation.class)
                        .toList());
        assertThat(conditions().stream().<Class<?>>map(Object::getClass).distinct())
                .containsExactlyInAnyOrder(Condition.class.getPermittedSubclasses());
    }

    @ParameterizedTest
    @MethodSource("transactions")
    void transactionRoundTrips(Transaction transaction) {
        Transaction decoded = TransactionCodec.decode(TransactionCodec.encode(transaction));

        assertThat(decoded).usingRecursiveComparison().withStrictTypeChecking().isEqualTo(transaction);
        assertThat(TransactionCodec.encode(decoded)).isEqualTo(TransactionCodec.encode(transaction));
    }

    @ParameterizedTest
    @MethodSource("transactions")
    void truncatedOrTrailingBytesAreMalformed(Transaction transaction) {
        byte[] encoded = TransactionCodec.encode(transaction);
        for (int length = 0; length < encoded.length; length++) {
            byte[] cut = Arrays.copyOf(encoded, length);
            assertThatThrownBy(() -> TransactionCodec.decode(cut)).isInstanceOf(MalformedBytesException.class);
        }
        byte[] longer = Arrays.copyOf(encoded, encoded.length + 1);
        assertThatThrownBy(() -> TransactionCodec.decode(longer)).isInstanceOf(MalformedBytesException.class);
    }

    @ParameterizedTest
    @MethodSource("transactions")
    void corruptTransactionDecodesOrFailsAsMalformed(Transaction transaction) {
        byte[] encoded = TransactionCodec.encode(transaction);
        SplittableRandom random = new SplittableRandom(encoded.length);
        for (int i = 0; i < 5_000; i++) {
            byte[] damaged = encoded.clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt(256);
            }
            decodeOrMalformed(damaged);
        }
    }

    /** Journals contain these bytes, so they must never change. */
    @Test
    void recipeOperationsAndClaimsKeepTheirBytes() {
        assertBytes(
                new Transaction.Claim(new SessionId(4), 7, A, ZXID, 3, List.of(Identity.ANYONE)),
                "0e",
                "0000000000000004 0000000000000007 00000002 2f61 0000000000000009 00000003");
        assertBytes(
                new Transaction.Write(STAMP, 7, true, RECIPES, List.of(Identity.ANYONE)),
                "01",
                "0000020000000005 0000000000000008 0000000000000003 0000000000000007 01 0000000d"
                        + "0a 00000002 2f61 02 00000003 00000005 00000001 07" + "0b 00000002 2f61 0000000000000009"
                        + "0c 00000002 2f61 0000000000000009"
                        + "0d 00000002 2f61 00000001 07 00000002 0000000000000003 00000004"
                        + "0e 00000002 2f61 00000001 07 01"
                        + "0f 00000002 2f61 00000001 62 0000000000000009 01 0000000000000002 0000000000000003 ffffffff"
                        + "0f 00000002 2f61 00000001 62 0000000000000009 02 0000000000000000 0000000000000000 00000001 63"
                        + "10 00000002 2f61 0000000000000009 00000001 00000001 62 000000000000000a"
                        + "13 00000002 2f61 00000007 16 00000002 2f61 00000007 00000002 14 00000002 2f61"
                        + "11 00000002 2f61 fffffffffffffffe"
                        + "12 00000002 2f61 00000001 07");
    }

    private static void assertBytes(Transaction.Body body, String kind, String fields) {
        String origin = "01 0000000000000001 0000000000000001";
        String anyone = "00000001 00";
        assertThat(HexFormat.of().formatHex(TransactionCodec.encode(StateHarness.transaction(2, body))))
                .isEqualTo(("0000000000000002 01" + kind + origin + fields + anyone).replace(" ", ""));
    }

    @Test
    void randomBytesDecodeOrFailAsMalformed() {
        SplittableRandom random = new SplittableRandom(17);
        for (int i = 0; i < 50_000; i++) {
            byte[] noise = new byte[random.nextInt(120)];
            random.nextBytes(noise);
            if (noise.length > 10 && random.nextInt(8) != 0) { // usually with a valid header
                noise[8] = 1;
                noise[9] = (byte) (1 + random.nextInt(7));
            }
            decodeOrMalformed(noise);
        }
    }

    @Test
    void unknownFormatIsRejectedWithAClearMessage() {
        byte[] encoded = TransactionCodec.encode(transactions().get(0));
        encoded[8] = 2;

        assertThatThrownBy(() -> TransactionCodec.decode(encoded))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessage("transaction format 2 is unknown");
    }

    @Test
    void leaderStampsItsTimeIntoAnEncodedTransaction() {
        Transaction transaction = transactions().get(0);
        byte[] encoded = TransactionCodec.encode(transaction);

        TransactionCodec.stampTime(encoded, 0x0102030405060708L);

        Transaction stamped = TransactionCodec.decode(encoded);
        assertThat(stamped.timeMillis()).isEqualTo(0x0102030405060708L);
        assertThat(stamped)
                .usingRecursiveComparison()
                .isEqualTo(new Transaction(0x0102030405060708L, transaction.origin(), transaction.body()));
        assertThatThrownBy(() -> TransactionCodec.stampTime(new byte[7], 1))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessage("a transaction of 7 bytes is too short for a timestamp");
    }

    @Test
    void renumberingReturnsACopyWithOnlyTheNumberChanged() {
        for (Transaction transaction : transactions()) {
            byte[] encoded = TransactionCodec.encode(transaction);
            byte[] before = encoded.clone();

            byte[] renumbered = TransactionCodec.renumbered(encoded, 0x0102030405060708L);

            Transaction.Origin origin = transaction.origin();
            assertThat(TransactionCodec.decode(renumbered))
                    .usingRecursiveComparison()
                    .isEqualTo(new Transaction(
                            transaction.timeMillis(),
                            new Transaction.Origin(origin.peer(), origin.incarnation(), 0x0102030405060708L),
                            transaction.body()));
            assertThat(encoded).isEqualTo(before);
        }
    }

    private static void decodeOrMalformed(byte[] bytes) {
        try {
            TransactionCodec.encode(TransactionCodec.decode(bytes));
        } catch (MalformedBytesException expected) {
            assertThat(expected).hasMessageMatching("(?s).+");
        }
    }
}
