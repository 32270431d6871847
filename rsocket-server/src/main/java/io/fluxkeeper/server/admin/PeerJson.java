package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Stat;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the JSON for a peer or a znode, with the same field names as {@code fluxkeeper --json}. */
final class PeerJson {
    private PeerJson() {}

    /**
     * Builds the JSON for a peer's status.
     *
     * @param newest the highest zxid among all peers, from which the lag is computed
     */
    static Map<String, @Nullable Object> status(
            String address, ServerReply.Status status, int connections, Zxid newest) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("address", address);
        json.put("peer", status.peer().value());
        json.put("role", status.role());
        json.put("epoch", status.epoch());
        json.put("zxid", status.zxid().toString());
        boolean sameEpoch = status.zxid().epoch() == newest.epoch();
        json.put("lag", sameEpoch ? newest.counter() - status.zxid().counter() : null);
        json.put("lastLogged", status.lastLogged().toString());
        json.put("leader", status.leader() == null ? null : status.leader().toString());
        json.put("serving", status.serving());
        json.put("sessions", status.sessions());
        json.put("connections", connections);
        json.put("watches", status.watches());
        json.put("znodes", status.znodes());
        json.put("version", status.version());
        json.put("note", status.note());
        return json;
    }

    /** Formats each ACL entry as {@code getacl} prints it. */
    static List<String> acl(@Nullable List<Acl> entries) {
        return (entries == null ? List.of(Acl.OPEN) : entries)
                .stream().map(Acl::text).toList();
    }

    static Map<String, @Nullable Object> stat(Stat stat) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("czxid", stat.czxid().toString());
        json.put("mzxid", stat.mzxid().toString());
        json.put("ctime", stat.ctime());
        json.put("mtime", stat.mtime());
        json.put("version", stat.version());
        json.put("cversion", stat.cversion());
        json.put("aversion", stat.aversion());
        boolean isEphemeral = stat.ephemeralOwner().value() != 0;
        json.put("ephemeralOwner", isEphemeral ? stat.ephemeralOwner().toString() : null);
        json.put("dataLength", stat.dataLength());
        json.put("numChildren", stat.numChildren());
        json.put("pzxid", stat.pzxid().toString());
        return json;
    }

    static String type(Stat stat, boolean container, @Nullable Long ttlMillis) {
        if (stat.ephemeralOwner().value() != 0) {
            return "ephemeral";
        }
        return container ? "container" : ttlMillis == null ? "persistent" : "ttl";
    }

    /** Decodes the data; null if it is not UTF-8. */
    static @Nullable String text(byte[] data) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(data))
                    .toString();
        } catch (CharacterCodingException binary) {
            return null;
        }
    }
}
