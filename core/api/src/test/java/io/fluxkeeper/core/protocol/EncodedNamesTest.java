package io.fluxkeeper.core.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.EncodedStrings;
import io.fluxkeeper.core.znode.Stat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A reply with {@link EncodedStrings} cannot be told from one with a plain list. */
class EncodedNamesTest {
    private static final Zxid ZXID = new Zxid(12);
    private static final Stat STAT = new Stat(ZXID, ZXID, 3, 4, 5, 6, 7, new SessionId(8), 9, 10, ZXID);

    static Stream<List<String>> names() {
        return Stream.of(
                List.of(),
                List.of("a"),
                List.of("é"),
                List.of("é", "lock-0000000001", "\"quoted\""),
                List.of("x".repeat(200), "y".repeat(5_000)),
                List.of("", "€\ud83d\ude00", "z"));
    }

    @ParameterizedTest
    @MethodSource("names")
    void repliesHaveTheSameSizeAndBytesInEveryFormat(List<String> plain) {
        BinaryWriter written = new BinaryWriter();
        plain.forEach(written::writeString);
        List<String> encoded = new EncodedStrings(written, plain.size());

        assertSame(page(encoded), page(plain));
        assertSame(twoReads(encoded), twoReads(plain));
    }

    private static void assertSame(ServerReply actual, ServerReply expected) {
        assertThat(actual).isEqualTo(expected);
        assertThat(actual.readBytes()).isEqualTo(expected.readBytes());
        for (MessageCodec codec :
                List.of(CompactCodec.INSTANCE, ApiCodec.of(ApiCodec.Format.JSON), ApiCodec.of(ApiCodec.Format.CBOR))) {
            assertThat(codec.write(actual)).isEqualTo(codec.write(expected));
        }
    }

    private static ServerReply page(List<String> names) {
        return new ServerReply.ChildNames(ZXID, names, true, STAT, 7L);
    }

    private static ServerReply twoReads(List<String> names) {
        ReadResult result = new ReadResult.ChildNames(names, STAT);
        return new ServerReply.ManyRead(ZXID, List.of(result, result));
    }
}
