package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.HistoryEntry;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** {@code /history?path=/a}: one page of a znode's past values, newest first. */
public record HistoryPage(AdminQuery adminQuery) implements AdminEndpoint {
    /** The maximum bytes of znode data in one response. Each history entry gets an equal share. */
    private static final int DATA_BYTES_MAX = 256 << 10;

    private static final int LIMIT_DEFAULT = 20;
    private static final int LIMIT_MAX = 100;

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path", "at", "limit", "offset"));
        int limit = (int) query.number("limit", 1, LIMIT_MAX, LIMIT_DEFAULT);
        int offset = (int) query.number("offset", 0, Integer.MAX_VALUE, 0);
        return adminQuery
                .submit(new ClientRequest.GetHistory(
                        query.znode("path"), query.zxid("at"), limit, offset, DATA_BYTES_MAX / limit, ReadStamp.NONE))
                .map(reply -> AdminResponse.json(page((ServerReply.History) reply)));
    }

    private static Map<String, @Nullable Object> page(ServerReply.History page) {
        Zxid next = page.next();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("items", page.entries().stream().map(HistoryPage::item).toList());
        json.put("next", next == null ? null : next.toString());
        json.put("keptFrom", page.keptFrom().toString());
        return json;
    }

    private static Map<String, @Nullable Object> item(HistoryEntry entry) {
        Stat stat = entry.stat();
        byte[] data = entry.data();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("zxid", entry.zxid().toString());
        json.put("type", entry.type().name());
        json.put("stat", stat == null ? null : PeerJson.stat(stat));
        json.put("data", data == null ? null : Base64.getEncoder().encodeToString(data));
        return json;
    }
}
