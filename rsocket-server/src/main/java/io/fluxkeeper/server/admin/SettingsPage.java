package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Mono;

/** {@code /settings}: the settings of the ensemble, by name. */
public record SettingsPage(AdminQuery adminQuery) implements AdminEndpoint {
    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of());
        return adminQuery
                .submit(new ClientRequest.ListSettings())
                .cast(ServerReply.Settings.class)
                .map(all -> {
                    Map<String, Long> json = new LinkedHashMap<>();
                    all.settings().forEach(setting -> json.put(setting.name(), setting.value()));
                    return AdminResponse.json(json);
                });
    }
}
