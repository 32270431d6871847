package io.fluxkeeper.core.znode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.znode.MemberList.Member;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberListTest {
    private static MemberList of(String text) {
        return MemberList.of(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void memberListRoundTrips() {
        MemberList list = new MemberList(new TreeMap<>(Map.of(
                new PeerId(4), new Member("10.0.0.4", 7501, 7401, true),
                new PeerId(5), new Member("[fd00::5]", 7501, 7401, false),
                new PeerId(12), new Member("peer12.example", 1, 65535, true))));
        assertThat(new String(list.toBytes(), StandardCharsets.UTF_8))
                .isEqualTo("4=10.0.0.4:7501:7401\n5=[fd00::5]:7501:7401:observer\n12=peer12.example:1:65535\n");
        assertThat(MemberList.of(list.toBytes())).isEqualTo(list);
        assertThat(list.voters()).containsExactly(new PeerId(4), new PeerId(12));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | the ensemble must keep at least one voting member",
                "1=h:1:2:observer | the ensemble must keep at least one voting member",
                "1=0.0.0.0:1:2 | 0.0.0.0 is a wildcard address: give an address at which others can reach peer 1",
                "1=[::]:1:2 | [::] is a wildcard address: give an address at which others can reach peer 1",
                "1=h:1:2;2=h:1:3 | peers 1 and 2 cannot both have the address h:1",
                "1=h:1:2;1=i:1:3 | peer 1 is listed twice in the member list",
                "1=h:0:2 | a port must be 1 to 65535, not 0",
                "1=h:1:65536 | a port must be 1 to 65535, not 65536",
                "1=h:1 | a member must be ID=HOST:PEERPORT:CLIENTPORT, followed by :observer if it does not vote, not 1=h:1",
                "1=fd00::5:1:2 | a member must be ID=HOST:PEERPORT:CLIENTPORT, followed by :observer if it does not vote, not 1=fd00::5:1:2",
                "0=h:1:2 | a member must be ID=HOST:PEERPORT:CLIENTPORT, followed by :observer if it does not vote, not 0=h:1:2",
                "256=h:1:2 | a member must be ID=HOST:PEERPORT:CLIENTPORT, followed by :observer if it does not vote, not 256=h:1:2",
                "1=h h:1:2 | a member must be ID=HOST:PEERPORT:CLIENTPORT, followed by :observer if it does not vote, not 1=h h:1:2"
            })
    void invalidMemberListIsRejectedWithAClearMessage(String lines, String why) {
        assertThatThrownBy(() -> of(lines.replace(';', '\n')))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(why);
    }
}
