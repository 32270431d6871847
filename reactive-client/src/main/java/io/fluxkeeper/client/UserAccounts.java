package io.fluxkeeper.client;

import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Account;
import io.fluxkeeper.core.znode.PasswordHash;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.link.tls.KeyPin;
import io.fluxkeeper.link.tls.Token;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Manages the ensemble's users, for operators; obtained from {@link FluxkeeperAdmin#users}. Only hashes of passwords
 * and tokens leave this process. A name has up to 64 characters: ASCII letters, digits and {@code _ . @ -}.
 */
public final class UserAccounts {
    private static final int TOKEN_BYTES = 32;

    /** Maximum number of retries after a concurrent change to the same user. */
    private static final int RETRIES_MAX = 10;

    private final FluxkeeperClient client;

    UserAccounts(FluxkeeperClient client) {
        this.client = client;
    }

    /**
     * A user account.
     *
     * @param tokens the names of the user's tokens
     */
    public record User(String name, boolean hasPassword, List<String> tokens) {
        public User {
            tokens = List.copyOf(tokens);
        }
    }

    /**
     * A new token, which cannot be retrieved again.
     *
     * @param replaced whether an earlier token of the same name was revoked
     */
    public record IssuedToken(String token, boolean replaced) {
        @Override
        public String toString() {
            return "IssuedToken[replaced=" + replaced + "]";
        }
    }

    /** Lists all users, sorted by name. */
    public Flux<User> list() {
        return client.raw()
                .childNames(ChildrenSpec.of(Users.PATH))
                .onErrorResume(NoNodeException.class, noUsersYet -> Flux.empty())
                .concatMap(name -> client.raw()
                        .get(Users.pathOf(name))
                        .map(data -> Account.of(data.data()))
                        .map(account -> new User(
                                name,
                                account.password() != null,
                                List.copyOf(account.tokens().keySet())))
                        .onErrorResume(NoNodeException.class, removedMeanwhile -> Mono.empty()));
    }

    /**
     * Adds a user. Fails with {@link NodeExistsException} if the name is taken.
     *
     * @param password null for none, in which case the user needs a token to authenticate
     */
    public Mono<Void> add(String name, @Nullable String password) {
        Mono<Account> account = password == null
                ? Mono.just(new Account(null, new TreeMap<>()))
                : hash(password).map(hash -> new Account(hash, new TreeMap<>()));
        return validateName(name)
                .then(account)
                .flatMap(made -> create(name, made)
                        .onErrorResume(
                                NoNodeException.class, first -> createParent().then(create(name, made))));
    }

    private Mono<Void> create(String name, Account account) {
        return client.raw().create(Users.pathOf(name), account.toBytes()).then();
    }

    private Mono<Void> createParent() {
        return client.raw()
                .create(Users.PATH, null)
                .then()
                .onErrorResume(NodeExistsException.class, alreadyExists -> Mono.empty());
    }

    /** Changes the password, and closes the connections authenticated with the old one. The tokens stay valid. */
    public Mono<Void> setPassword(String name, String password) {
        return hash(password)
                .flatMap(hash -> change(name, account -> account.withPassword(hash)))
                .then();
    }

    /**
     * Creates a token with which the user can authenticate instead of the password. If the peer has presented a certificate
     * from the ensemble's secret, the result also identifies the ensemble, as {@link FluxkeeperClientBuilder#token} requires.
     *
     * @param tokenName a label, such as the program that uses the token; if the user has a token of that name, the call fails
     *     with {@link NodeExistsException}
     * @return the token, which cannot be retrieved again
     */
    public Mono<String> addToken(String name, String tokenName) {
        return issueToken(name, tokenName, false).map(IssuedToken::token);
    }

    /**
     * Like {@link #addToken}, but can replace a token of that name, which disconnects the programs that use it.
     *
     * @param replace if false, an existing token of that name stays valid, and the call fails with {@link NodeExistsException}
     */
    public Mono<IssuedToken> issueToken(String name, String tokenName, boolean replace) {
        return Mono.defer(() -> {
                    byte[] random = new byte[TOKEN_BYTES];
                    new SecureRandom().nextBytes(random);
                    String token = HexFormat.of().formatHex(random);
                    return validateName(tokenName, "token")
                            .then(change(name, account -> {
                                if (!replace && account.tokens().containsKey(tokenName)) {
                                    throw new NodeExistsException(ServerReply.Refused.of(
                                            client.lastSeen(),
                                            ErrorCode.NODE_EXISTS,
                                            name + " already has a token named " + tokenName + ", which stays valid"));
                                }
                                return account.withToken(tokenName, token);
                            }))
                            .map(before -> new IssuedToken(
                                    textOf(name, token), before.tokens().containsKey(tokenName)));
                })
                // SecureRandom reads a file and may block, so it must not run on the event loop.
                .subscribeOn(Schedulers.boundedElastic());
    }

    private String textOf(String name, String token) {
        List<X509Certificate> authorities = client.session().authorities();
        return authorities.isEmpty() ? token : new Token(name, token, KeyPin.of(authorities.getFirst())).text();
    }

    /** Revokes a token and closes the connections authenticated with it. Does nothing if there is no such token. */
    public Mono<Void> removeToken(String name, String tokenName) {
        return revokeToken(name, tokenName).then();
    }

    /** Like {@link #removeToken}, but emits whether there was such a token. */
    public Mono<Boolean> revokeToken(String name, String tokenName) {
        return change(name, account -> account.withToken(tokenName, null))
                .map(before -> before.tokens().containsKey(tokenName));
    }

    /**
     * Removes a user and closes its connections. ACL entries that name the user apply again if the user is re-added.
     */
    public Mono<Void> remove(String name) {
        return validateName(name).then(client.raw().delete(Users.pathOf(name))).then();
    }

    /** Emits the account as it was before the change. */
    private Mono<Account> change(String name, UnaryOperator<Account> change) {
        Mono<Account> once = Mono.defer(() -> client.raw().get(Users.pathOf(name), Freshness.linearizable()))
                .flatMap(data -> client.raw()
                        .set(
                                Users.pathOf(name),
                                change.apply(Account.of(data.data())).toBytes(),
                                data.stat().version(),
                                false)
                        .thenReturn(Account.of(data.data())));
        return validateName(name)
                .then(once.retryWhen(Retry.max(RETRIES_MAX)
                        .filter(BadVersionException.class::isInstance)
                        .onRetryExhaustedThrow((retries, last) -> last.failure())))
                // A change is invalid if, for example, the user would have too many tokens.
                .onErrorMap(IllegalArgumentException.class, ErrorResponses::badArguments);
    }

    private static Mono<Void> validateName(String name) {
        return validateName(name, "user");
    }

    private static Mono<Void> validateName(String name, String of) {
        return Mono.defer(() -> {
            String problem = Users.validateName(name);
            return problem == null
                    ? Mono.empty()
                    : Mono.error(ErrorResponses.badArguments(
                            new IllegalArgumentException(problem.replace("user name", of + " name"))));
        });
    }

    /** Hashes the password with a random salt. Hashing is deliberately slow, so it runs off the event loop. */
    private static Mono<PasswordHash> hash(String password) {
        return Mono.fromCallable(() -> {
                    if (password.isEmpty()) {
                        throw new IllegalArgumentException("the password is empty");
                    }
                    byte[] salt = new byte[PasswordHash.SALT_BYTES];
                    new SecureRandom().nextBytes(salt);
                    return PasswordHash.of(password, PasswordHash.ITERATIONS, salt);
                })
                .subscribeOn(Schedulers.boundedElastic())
                .onErrorMap(IllegalArgumentException.class, ErrorResponses::badArguments);
    }
}
