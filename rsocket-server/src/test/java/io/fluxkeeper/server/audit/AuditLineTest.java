package io.fluxkeeper.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Identity;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuditLineTest {
    private static AuditLine line(String path) {
        return new AuditLine(
                0,
                "zookeeper",
                "10.0.0.7:5",
                "[\"ip:10.0.0.7\"]",
                new SessionId(Zxid.of(1, 2).value()),
                "znode.set",
                LogText.truncate(path),
                "OK",
                Zxid.of(3, 4),
                null);
    }

    @Test
    void textFormatIsKeyValuePairs() {
        assertThat(line("/a b").text(false))
                .isEqualTo("1970-01-01T00:00:00.000Z operation=znode.set path=\"/a b\" result=OK zxid=3:4 session=s1:2"
                        + " protocol=zookeeper address=10.0.0.7:5 identities=[\"ip:10.0.0.7\"]");
    }

    @Test
    void jsonHasTheSameFieldsInTheSameOrder() {
        assertThat(line("/a b").text(true))
                .isEqualTo("{\"time\":\"1970-01-01T00:00:00.000Z\",\"operation\":\"znode.set\",\"path\":\"/a b\","
                        + "\"result\":\"OK\",\"zxid\":\"3:4\",\"session\":\"s1:2\",\"protocol\":\"zookeeper\","
                        + "\"address\":\"10.0.0.7:5\",\"identities\":[\"ip:10.0.0.7\"]}");
    }

    @Test
    void invisibleCharactersAreEscapedAndVisibleOnesAreKept() {
        assertThat(LogText.quote("\"\\/\n\u001b\u007f\u202e \u00e4\uD83D\uDE00 \uD83D \uDB40\uDC41"))
                .isEqualTo("\"\\\"\\\\/\\u000a\\u001b\\u007f\\u202e \u00e4\uD83D\uDE00 \\ud83d \\udb40\\udc41\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/a\n1970-01-01T00:00:00.000Z operation=znode.set",
                "\r\t\b\u0000\u001b[2J\u007f\u0085",
                "\u2028\u2029\u202e\ufeff",
                "\\\" result=OK",
                "half \uD83D, \uDE00 and \uD83D\uDE00 whole",
                "\uD83D",
                "\uDE00",
                ""
            })
    void anyPathRoundTripsThroughJson(String path) throws Exception {
        String json = line(path).text(true);

        assertThat(new ObjectMapper().readTree(json).path("path").asText()).isEqualTo(path);
        assertThat(json.codePoints())
                .noneMatch(c -> Character.isISOControl(c)
                        || Character.getType(c) == Character.FORMAT
                        || Character.getType(c) == Character.SURROGATE
                        || Character.getType(c) == Character.LINE_SEPARATOR
                        || Character.getType(c) == Character.PARAGRAPH_SEPARATOR);
    }

    @Test
    void overlongValueIsTruncated() {
        assertThat(line("x".repeat(100_000)).text(false)).hasSizeLessThan(1_300).contains("xxx...\"");
    }

    @Test
    void longDigestNamesDoNotCrowdOutOtherIdentities() {
        List<Identity> known = new ArrayList<>();
        for (int i = 0; i < 97; i++) {
            known.add(new Identity("digest", i + "x".repeat(950) + ":hash"));
        }
        known.addAll(List.of(new Identity("digest", "bert:hash"), new Identity("user", "anna"), Identity.SUPER));

        assertThat(LogText.identities(known))
                .endsWith("\"digest:bert:x\",\"user:anna\",\"super:\"]")
                .hasSizeLessThan(4_000);
    }
}
