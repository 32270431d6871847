package io.fluxkeeper.client.past;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A peer of release 0.6.0 rejects the field {@code query}, and its events have no path. */
class OlderPeerTimelineTest {
    private static final ApiCodec CODEC = ApiCodec.of(ApiCodec.Format.JSON);
    private static final ZnodePath APP = ZnodePath.of("/app");
    private static final byte[] REPLY = """
            {"zxid": "9", "at": {"zxid": "9"}, "entries": [], "reach": {"zxid": "1", "timeMillis": 0},
             "limits": {"semanticsVersion": 8, "diskFull": false},
             "timeline": [
               {"deletion": true, "first": "8", "last": "8", "timeMillis": 80, "endMillis": 80, "count": 3, "missing": 3,
                "root": true, "truncated": false},
               {"deletion": false, "first": "5", "last": "5", "timeMillis": 50, "endMillis": 50, "count": 1, "missing": 0,
                "root": false, "truncated": false}]}
            """.getBytes(UTF_8);

    private static Mono<ServerReply.Past> answer(ClientRequest.GetPast request) {
        return Mono.fromCallable(() -> {
            ByteArrayOutputStream sent = new ByteArrayOutputStream();
            CODEC.write(request, sent);
            if (sent.toString(UTF_8).contains("query")) {
                throw new BadRequestException(ErrorCode.MALFORMED, "unknown field 'query'", null);
            }
            return CODEC.readReply(ServerReply.Past.class, REPLY, 0, REPLY.length);
        });
    }

    @Test
    void itsPlainListIsNarrowedByTheClient() {
        PastPages pages = new PastPages((linearizable, request) -> answer(request.apply(ReadStamp.NONE)), APP);

        assertThat(pages.timeline(new TimelineQuery(60L, null, true))
                        .block(Duration.ofSeconds(10))
                        .events())
                .singleElement()
                .matches(event -> event.count() == 3 && event.path() == null && event.by() == null);
    }
}
