package io.fluxkeeper.server.front;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LogSanitizer;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.contract.ResponseSize;
import io.fluxkeeper.core.znode.Account;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.tls.Token;
import io.fluxkeeper.server.loop.Mailbox;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates users by password or token. Accounts are read with a linearizable read, so a removed user cannot log in
 * on any peer. The exception is a read-only connection, which sees the accounts of the same stale state as its reads.
 */
public final class Authenticator {
    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);

    /**
     * The maximum size of a credential. Longer credentials are rejected unparsed, so that anonymous clients cannot make
     * this peer hash large inputs.
     */
    private static final int CREDENTIAL_BYTES_MAX = 1_024;

    /**
     * The minimum time before a failed authentication is answered, so that the response time does not reveal whether
     * the account exists.
     */
    private static final long REFUSAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int LOGGED_CHARS_MAX = 100;
    private static final byte[] NO_PASSWORD = {};

    private final Mailbox mailbox;
    private final boolean plain;
    private final long number;
    private final PasswordChecks passwords = new PasswordChecks();
    private final RevocationWatcher accounts;

    /**
     * Creates the authenticator that all connections of a peer share.
     *
     * @param plain whether passwords and tokens may come from other machines without encryption
     */
    Authenticator(Mailbox mailbox, FrontPort port, boolean plain) {
        this.mailbox = mailbox;
        this.plain = plain;
        this.number = port.nextNumber();
        this.accounts = new RevocationWatcher(mailbox, port);
    }

    /**
     * Authenticates a connection. Call on its event loop, one attempt at a time.
     *
     * @param credentialBytes {@code NAME:PASSWORD} or {@code NAME:TOKEN}
     * @param then called on the event loop when the attempt ends. It receives the error, or null if the user was
     *     authenticated
     */
    public void authenticate(FrontConnection connection, byte[] credentialBytes, Consumer<@Nullable Refused> then) {
        authenticate(connection, credentialBytes, true, then);
    }

    /**
     * Like {@link #authenticate}, but accepts only {@code NAME:TOKEN}. Tokens are cheap to verify, which suits clients
     * that authenticate with every request.
     */
    public void authenticateToken(
            FrontConnection connection, byte[] credentialBytes, Consumer<@Nullable Refused> then) {
        authenticate(connection, credentialBytes, false, then);
    }

    /**
     * Arranges for a connection to be closed when its credential is revoked. Needed only for connections that are
     * not registered with the {@link FrontPort}. Call this before the connection authenticates, so that no removal is
     * missed.
     *
     * @return an action that unregisters the connection
     */
    public Runnable closeOnRevocation(FrontConnection connection) {
        return accounts.register(connection);
    }

    /** Closes the connections of the secret's holders, so that they log in again after it has changed. Thread-safe. */
    public void closeHoldersOfSecret() {
        accounts.connections()
                .forEach(connection -> connection.outbox().loop().execute(() -> {
                    if (connection.identities().hasTokenOfSecret()) {
                        connection.close("the ensemble's secret has changed; connect again");
                    }
                }));
    }

    /** Whether users' passwords and tokens may travel on this connection. */
    public boolean mayCarryCredentials(Channel channel) {
        return plain
                || ((InetSocketAddress) channel.remoteAddress()).getAddress().isLoopbackAddress()
                || isEncrypted(channel);
    }

    private void authenticate(
            FrontConnection connection,
            byte[] credentialBytes,
            boolean acceptsPassword,
            Consumer<@Nullable Refused> then) {
        String text = credentialBytes.length <= CREDENTIAL_BYTES_MAX
                ? new String(credentialBytes, StandardCharsets.UTF_8)
                : "";
        int colon = text.indexOf(':');
        if (colon < 0 || Users.validateName(text.substring(0, colon)) != null) {
            then.accept(AuthErrors.noAuth(
                    "a credential for the authentication scheme 'user' must be NAME:PASSWORD or NAME:TOKEN"));
        } else if (!mayCarryCredentials(connection.channel())) {
            then.accept(
                    AuthErrors.noAuth("this connection is not encrypted. Without TLS, users can log in only from the"
                            + " peer's own machine; connect with TLS,"
                            + " or set access.plain in the peer's configuration"));
        } else {
            accounts.startWatching();
            new AuthAttempt(connection, text.substring(0, colon), text.substring(colon + 1), acceptsPassword, then)
                    .begin();
        }
    }

    private static boolean isEncrypted(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /** One authentication attempt. Confined to its connection's event loop. */
    private final class AuthAttempt {
        private final FrontConnection connection;
        private final String user;
        private final String secret;
        private final boolean acceptsPassword;
        private final Consumer<@Nullable Refused> then;
        private final long startNanos = System.nanoTime();

        AuthAttempt(
                FrontConnection connection,
                String user,
                String secret,
                boolean acceptsPassword,
                Consumer<@Nullable Refused> then) {
            this.connection = connection;
            this.user = user;
            this.secret = secret;
            this.acceptsPassword = acceptsPassword;
            this.then = then;
        }

        void begin() {
            boolean stale = connection.isReadOnly();
            ReadStamp stamp = new ReadStamp(null, 0, null, !stale);
            submit(
                    stale ? connection.number() : number,
                    new ClientRequest.GetData(new ZnodePath(Users.pathOf(user)), stamp),
                    this::onAccountRead);
        }

        private void submit(long sender, ClientRequest request, Consumer<ServerReply> answered) {
            ReplyHandle handle = (reply, applied) -> connection.outbox().add(() -> {
                mailbox.internal(new ReplicaInput.ResponsesSent(sender, ResponseSize.counted(reply)));
                answered.accept(reply);
            });
            if (!mailbox.client(
                    new ReplicaInput.Requested(sender, handle, request, NO_PASSWORD, List.of(Identity.SUPER)))) {
                then.accept(AuthErrors.busy());
            }
        }

        private void onAccountRead(ServerReply reply) {
            if (reply instanceof Refused refused && refused.code() != ErrorCode.NO_NODE) {
                then.accept(refused); // the client may succeed on another peer
            } else {
                check(reply);
            }
        }

        private void check(ServerReply reply) {
            Account account = new Account(null, new TreeMap<>());
            Zxid created = Zxid.ZERO;
            if (reply instanceof ServerReply.Data data) {
                created = data.stat().czxid();
                try {
                    account = Account.of(data.data());
                } catch (IllegalArgumentException unreadable) {
                    LOG.warn("the account of user {} cannot be read: {}", user, unreadable.getMessage());
                }
            }
            Credential byPassword = new Credential(user, created, account.passwordHash(), reply.zxid());
            Token pinned = Token.tryParse(user + ":" + secret);
            String token = account.tokenHash(pinned == null ? secret : pinned.value());
            if (token != null) {
                succeed(new Credential(user, created, token, reply.zxid()));
                return;
            }
            if (!acceptsPassword) {
                reject();
                return;
            }

            Channel channel = connection.channel();
            InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
            passwords.check(
                    new PasswordChecks.Attempt(address, user, account.password(), secret),
                    channel::isActive,
                    correct -> onLoop(() -> {
                        if (correct) {
                            succeed(byPassword);
                        } else {
                            reject();
                        }
                    }),
                    () -> onLoop(() -> then.accept(AuthErrors.busy())));
        }

        private void onLoop(Runnable task) {
            try {
                connection.channel().eventLoop().execute(task);
            } catch (RejectedExecutionException stopped) {
                LOG.debug("an event loop has stopped; dropping an authentication result");
            }
        }

        private void succeed(Credential credential) {
            // The credential may have been revoked since the account was read.
            if (accounts.isRevoked(credential)) {
                reject();
            } else if (!connection.identities().add(credential)) {
                then.accept(
                        AuthErrors.noAuth(
                                "this connection has reached its limit of identities; use a new connection to authenticate again"));
            } else {
                LOG.info(
                        "the client at {} authenticated as user:{}",
                        connection.channel().remoteAddress(),
                        user);
                then.accept(null);
            }
        }

        private void reject() {
            LOG.warn(
                    "the client at {} failed to authenticate as user:{}: wrong password or token, or no such user",
                    connection.channel().remoteAddress(),
                    LogSanitizer.sanitize(user, LOGGED_CHARS_MAX));
            Refused refused = AuthErrors.noAuth("wrong user name, password or token");
            long wait = REFUSAL_NANOS_MIN - (System.nanoTime() - startNanos);
            Future<?> _ =
                    connection.channel().eventLoop().schedule(() -> then.accept(refused), wait, TimeUnit.NANOSECONDS);
        }
    }

    /** The errors of failed authentication attempts. */
    private static final class AuthErrors {
        static Refused noAuth(String why) {
            return Refused.of(Zxid.ZERO, ErrorCode.NO_AUTH, why);
        }

        static Refused busy() {
            return Refused.of(
                    Zxid.ZERO,
                    ErrorCode.TOO_BUSY,
                    "too many clients are authenticating; retry later or on another peer");
        }
    }
}
