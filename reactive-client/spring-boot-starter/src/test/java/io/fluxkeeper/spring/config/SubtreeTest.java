package io.fluxkeeper.spring.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.SetupException;
import org.junit.jupiter.api.Test;

class SubtreeTest {
    @Test
    void aLostValueIsNotTakenForAnEmptyOne() {
        Zxid zxid = Zxid.of(1, 1);
        ZnodePath path = ZnodePath.of("/app");
        Stat ofFiveBytes = new Stat(zxid, zxid, 1, 1, 0, 0, 0, SessionId.NONE, 5, 0, zxid);

        assertThatThrownBy(() -> new Subtree(path).after(new TreeEvent.Present(zxid, path, ofFiveBytes, null)))
                .isInstanceOf(SetupException.class)
                .hasMessageContaining("/app is damaged");
    }
}
