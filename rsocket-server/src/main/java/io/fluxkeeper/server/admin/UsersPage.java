package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Account;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.front.FrontServices;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Mono;

/**
 * {@code /users}: lists the users in pages, ordered by name, without their password and token hashes. At
 * {@code /users/NAME}, POST adds a user, PUT sets the password, and DELETE removes the user. With {@code program=NAME},
 * POST creates a token and DELETE revokes it.
 */
public record UsersPage(AdminQuery adminQuery, LocalAdminClient client, FrontServices front) implements AdminEndpoint {
    public static final String ONE_USER = "/users/";

    /** The maximum number of users per page. It is small because one account can be as large as 12 KB. */
    private static final int ITEMS_MAX = 25;

    /** The maximum size of a password. A credential is limited to 1,024 bytes and must also hold the user's name. */
    private static final int PASSWORD_BYTES_MAX = 900;

    private record User(String name, boolean password, Set<String> tokens, boolean operator) {}

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("after"));
        if (!nameIn(query).isEmpty()) {
            throw new AdminRequestException(
                    HttpResponseStatus.METHOD_NOT_ALLOWED,
                    "reading a single user is not supported; to list the users, GET /users");
        }
        return adminQuery
                .submit(new ClientRequest.ListChildren(
                        new ZnodePath(Users.PATH), query.text("after"), ITEMS_MAX, true, ReadStamp.NONE))
                .map(reply -> page((ServerReply.Listed) reply))
                .onErrorReturn(
                        AdminRequestException.having(HttpResponseStatus.NOT_FOUND),
                        AdminResponse.page(List.of(), null));
    }

    private AdminResponse page(ServerReply.Listed listed) {
        List<User> users = listed.children().stream().map(this::user).toList();
        return AdminResponse.page(
                users, listed.more() ? users.get(users.size() - 1).name() : null);
    }

    private User user(ListedChild child) {
        boolean operator = front.operators().include(new Identity(Users.SCHEME, child.name()));
        try {
            Account account = Account.of(child.data());
            return new User(
                    child.name(), account.password() != null, account.tokens().keySet(), operator);
        } catch (IllegalArgumentException malformed) {
            return new User(child.name(), false, Set.of(), operator); // a malformed account has no usable credentials
        }
    }

    private static String nameIn(AdminRequest query) {
        return query.path().startsWith(ONE_USER) ? query.path().substring(ONE_USER.length()) : "";
    }

    @Override
    public Duration timeout() {
        return LocalAdminClient.TIMEOUT;
    }

    @Override
    public boolean canChange() {
        return true;
    }

    @Override
    public Mono<AdminResponse> change(AdminWrite change) {
        change.query().allowOnly(Set.of("program", "replace"));
        String name = nameIn(change.query());
        String wrong = Users.validateName(name);
        if (wrong != null) {
            throw new AdminRequestException(wrong);
        }
        String program = change.query().text("program");
        if (program != null && change.method().equals(HttpMethod.POST)) {
            requireSecureChannel(change);
            boolean replace = change.query().number("replace", 0, 1, 1) == 1;
            return client.call(admin -> admin.users().issueToken(name, program, replace))
                    .map(issued -> AdminResponse.json(
                            Map.of("name", name, "token", issued.token(), "replaced", issued.replaced())));
        }
        change.query().allowOnly(Set.of("program"));
        return program == null
                ? changeUser(name, change).thenReturn(AdminResponse.json(Map.of("name", name)))
                : revokeToken(name, program, change)
                        .map(revoked -> AdminResponse.json(Map.of("name", name, "revoked", revoked)));
    }

    private Mono<Void> changeUser(String name, AdminWrite change) {
        String password = change.text(PASSWORD_BYTES_MAX);
        if (!password.isEmpty()) {
            requireSecureChannel(change);
        }
        return switch (change.method().name()) {
            case "POST" -> client.call(admin -> admin.users().add(name, password.isEmpty() ? null : password));
            case "PUT" -> client.call(admin -> admin.users().setPassword(name, password));
            case "DELETE" -> client.call(admin -> admin.users().remove(name));
            default -> throw change.wrongMethod("POST, PUT and DELETE");
        };
    }

    private Mono<Boolean> revokeToken(String name, String program, AdminWrite change) {
        if (!change.method().equals(HttpMethod.DELETE)) {
            throw change.wrongMethod("POST and DELETE for tokens");
        }
        return client.call(admin -> admin.users().revokeToken(name, program));
    }

    private void requireSecureChannel(AdminWrite change) {
        if (!front.users().mayCarryCredentials(change.channel())) {
            throw new AdminRequestException(
                    HttpResponseStatus.FORBIDDEN,
                    "passwords and tokens must not cross the network unencrypted; use https, or set access.plain");
        }
    }
}
