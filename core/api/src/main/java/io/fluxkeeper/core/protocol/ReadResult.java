package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one {@link ReadOperation}. It has the fields of the corresponding standalone reply, except the zxid,
 * which all results of a multi-read share.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "read")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ReadResult.Data.class, name = "get"),
    @JsonSubTypes.Type(value = ReadResult.Existence.class, name = "exists"),
    @JsonSubTypes.Type(value = ReadResult.ChildNames.class, name = "children"),
    @JsonSubTypes.Type(value = ReadResult.Access.class, name = "acl"),
    @JsonSubTypes.Type(value = ReadResult.Refused.class, name = "refused")
})
public sealed interface ReadResult {
    /** The approximate size of the data, names or ACL entries. */
    default long bytes() {
        return 0;
    }

    /** @param data the znode's data; null and an empty array are distinct values */
    record Data(byte @Nullable [] data, Stat stat) implements ReadResult, WithData {
        @Override
        public long bytes() {
            return data == null ? 0 : data.length;
        }

        @Override
        public String toString() {
            return "Data[data=" + ZnodeData.describe(data) + ", stat=" + stat + "]";
        }
    }

    /** @param stat null when the znode does not exist */
    record Existence(@Nullable Stat stat) implements ReadResult {}

    /** @param stat the parent's stat */
    record ChildNames(List<String> names, Stat stat) implements ReadResult {
        @Override
        public long bytes() {
            return new ServerReply.ChildNames(Zxid.ZERO, names, false, stat).readBytes();
        }
    }

    /** @param acl null means open to all */
    record Access(@Nullable List<Acl> acl, Stat stat) implements ReadResult {
        /** The size of one entry's permissions and field names. */
        private static final int ENTRY_BYTES = 48;

        @Override
        public long bytes() {
            long bytes = 0;
            for (Acl entry : acl == null ? List.<Acl>of() : acl) {
                bytes += ENTRY_BYTES
                        + entry.identity().scheme().length()
                        + entry.identity().id().length();
            }
            return bytes;
        }
    }

    /** This read failed. If the earlier results have filled the reply, the code is {@code REPLY_TOO_LARGE}. */
    record Refused(ErrorCode code, String message) implements ReadResult {}

    /** Converts a standalone read's reply to a result. */
    static ReadResult of(ServerReply reply) {
        if (reply instanceof ServerReply.Data data) {
            return new Data(data.data(), data.stat());
        } else if (reply instanceof ServerReply.Existence existence) {
            return new Existence(existence.stat());
        } else if (reply instanceof ServerReply.ChildNames children) {
            return new ChildNames(children.names(), children.stat());
        } else if (reply instanceof ServerReply.Access access) {
            return new Access(access.acl(), access.stat());
        } else if (reply instanceof ServerReply.Refused refused) {
            return new Refused(refused.code(), refused.message());
        }
        throw new IllegalArgumentException("expected a reply to a read, but got: " + reply);
    }
}
