package io.fluxkeeper.core.replica.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.znode.Identity;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which identities may take over a session, given its password. */
class SessionKeysTest {
    private static final byte[] PASSWORD = "0123456789abcdef".getBytes(StandardCharsets.UTF_8);
    private static final Identity ADDRESS = new Identity("ip", "127.0.0.1");
    private static final Identity ANNA = new Identity("user", "anna");
    private static final Identity NNA = new Identity("user", "nna");
    private static final Identity CERTIFIED = new Identity("x509", "CN=anna");

    @Test
    void aSessionBelongsToTheUserThatOpenedIt() {
        assertThat(takesOver(List.of(ADDRESS, ANNA), List.of(ADDRESS, ANNA), PASSWORD))
                .isTrue();
        assertThat(takesOver(List.of(ADDRESS, ANNA), List.of(NNA, ANNA), PASSWORD))
                .isTrue();
        assertThat(takesOver(List.of(ADDRESS, ANNA), List.of(ADDRESS), PASSWORD))
                .isFalse();
        assertThat(takesOver(List.of(ADDRESS, ANNA), List.of(NNA), PASSWORD)).isFalse();
    }

    @Test
    void sessionWithoutAUserBelongsToItsCertificate() {
        assertThat(takesOver(List.of(CERTIFIED), List.of(ANNA, CERTIFIED), PASSWORD))
                .isTrue();
        assertThat(takesOver(List.of(CERTIFIED), List.of(ADDRESS), PASSWORD)).isFalse();
        assertThat(takesOver(List.of(CERTIFIED), List.of(new Identity("x509", "CN=bert")), PASSWORD))
                .isFalse();
        assertThat(takesOver(List.of(new Identity("x509", "anna")), List.of(ANNA), PASSWORD))
                .isFalse();
        assertThat(takesOver(List.of(CERTIFIED, ANNA), List.of(CERTIFIED), PASSWORD))
                .isFalse();
        assertThat(takesOver(List.of(CERTIFIED, ANNA), List.of(ANNA), PASSWORD)).isTrue();
    }

    @Test
    void passwordAloneAttachesASessionWithoutUserOrCertificate() {
        assertThat(takesOver(List.of(ADDRESS), List.of(ADDRESS), PASSWORD)).isTrue();
        assertThat(takesOver(List.of(ADDRESS), List.of(ADDRESS, ANNA), PASSWORD))
                .isTrue();
    }

    @Test
    void forgedPasswordCannotImpersonateAUser() {
        for (String forged : List.of("user:anna\0", "anna\0", "a")) {
            byte[] before = (forged + new String(PASSWORD, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8);
            byte[] behind = (new String(PASSWORD, StandardCharsets.UTF_8) + forged).getBytes(StandardCharsets.UTF_8);
            assertThat(takesOver(List.of(ANNA), List.of(), before)).isFalse();
            assertThat(takesOver(List.of(ANNA), List.of(), behind)).isFalse();
            assertThat(takesOver(List.of(ANNA), List.of(NNA), before)).isFalse();
            assertThat(takesOver(List.of(ANNA), List.of(NNA), behind)).isFalse();
        }
    }

    private static boolean takesOver(List<Identity> opener, List<Identity> other, byte[] password) {
        byte[] key = SessionKeys.keyForOpen(PASSWORD, opener);
        byte[] keys = SessionKeys.keysForAttach(password, other);
        for (int from = 0; from < keys.length; from += key.length) {
            if (Arrays.equals(key, Arrays.copyOfRange(keys, from, from + key.length))) {
                return true;
            }
        }
        return false;
    }
}
