package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Mono;

/** {@code /settings}: the settings of the ensemble, by name. */
public record SettingsPage(Inquiry inquiry) implements Page {
    @Override
    public Mono<Answer> answer(Query query) {
        query.allowOnly(Set.of());
        return inquiry.ask(new ClientRequest.ListSettings())
                .cast(ServerReply.Settings.class)
                .map(all -> {
                    Map<String, Long> json = new LinkedHashMap<>();
                    all.settings().forEach(setting -> json.put(setting.name(), setting.value()));
                    return Answer.json(json);
                });
    }
}
