package io.fluxkeeper.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the JSON that results when an application serializes events with its own object mapper. */
class TreeEventJsonTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Zxid ZXID = new Zxid(7);
    private static final ZnodePath PATH = ZnodePath.of("/a");

    static Stream<Arguments> events() {
        return Stream.of(
                Arguments.of(
                        new TreeEvent.Changed(
                                ZXID, new ChangePosition(ZXID, 1), EventType.CREATED, PATH, null, new byte[] {97}),
                        "{\"item\":\"changed\",\"zxid\":7,\"position\":{\"zxid\":7,\"ordinal\":1},"
                                + "\"type\":\"CREATED\",\"path\":\"/a\",\"stat\":null,\"data\":\"YQ==\"}"),
                Arguments.of(new TreeEvent.Reset(ZXID), "{\"item\":\"reset\",\"zxid\":7}"),
                Arguments.of(
                        new TreeEvent.Present(ZXID, PATH, null, null),
                        "{\"item\":\"present\",\"zxid\":7,\"path\":\"/a\",\"stat\":null,\"data\":null}"),
                Arguments.of(new TreeEvent.Exact(ZXID), "{\"item\":\"exact\",\"zxid\":7}"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("events")
    void eventJsonIncludesItsTypeAndRoundTrips(TreeEvent event, String json) throws JsonProcessingException {
        assertThat(MAPPER.writeValueAsString(event)).isEqualTo(json);
        TreeEvent read = MAPPER.readValue(json, TreeEvent.class);
        assertThat(read).usingRecursiveComparison().isEqualTo(event);
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("events")
    void eventsInAListIncludeTheirType(TreeEvent event, String json) throws JsonProcessingException {
        assertThat(MAPPER.writeValueAsString(List.of(event))).isEqualTo("[" + json + "]");
    }
}
