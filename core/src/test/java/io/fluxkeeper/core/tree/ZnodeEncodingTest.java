package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ZnodeEncodingTest {
    private static final Zxid ZXID = new Zxid(7);
    private static final List<Acl> ACL =
            List.of(new Acl(Acl.READ, Identity.ANYONE), new Acl(Acl.ADMIN, new Identity("user", "j\u00fcrgen")));

    @ParameterizedTest
    @EnumSource(CreateMode.class)
    void theSizeIsThatOfTheEncoding(CreateMode mode) {
        byte[] large = new byte[BlobRef.LENGTH_MIN];
        Long ttl = mode == CreateMode.PERSISTENT_SEQUENTIAL ? 1_000L : null;
        for (List<Acl> acl : Arrays.asList(null, ACL)) {
            for (byte[] data : Arrays.asList(null, new byte[0], new byte[100], large)) {
                assertSize(Znode.created(data, acl, ZXID, 1, mode, ttl, new SessionId(3)));
            }
            assertSize(Znode.created(large, acl, ZXID, 1, mode, ttl, new SessionId(3))
                    .withBlobRef(BlobRef.of(ZXID, 0, large)));
        }
    }

    private static void assertSize(Znode znode) {
        BinaryWriter out = new BinaryWriter();
        znode.writeTo(out);

        assertThat(znode.encodedBytes()).isEqualTo(out.size());
    }
}
