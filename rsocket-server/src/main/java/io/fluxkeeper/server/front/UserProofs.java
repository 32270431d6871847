package io.fluxkeeper.server.front;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.StrangersText;
import io.fluxkeeper.core.replica.contract.AnswerSize;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.znode.Account;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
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
 * Finds out whether clients are the users that they say, by password or token. It reads their accounts as they are at the
 * moment in the whole ensemble: whoever was removed comes in nowhere any more.
 */
public final class UserProofs {
    private static final Logger LOG = LoggerFactory.getLogger(UserProofs.class);

    /** Longer ones are refused unread; with them, everybody could make this peer hash a lot. */
    private static final int PROOF_BYTES_MAX = 1_024;

    /** No refusal is quicker, which hides that reading an account takes longer than finding none. */
    private static final long REFUSAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int LOGGED_CHARS_MAX = 100;
    private static final byte[] NO_PASSWORD = {};

    private final Mailbox mailbox;
    private final boolean plain;
    private final long number;
    private final PasswordChecks passwords = new PasswordChecks();
    private final KnownAccounts accounts;

    /** Whether the ensemble has users; it never loses them again. */
    private volatile boolean haveBegun;

    /** @param plain whether passwords and tokens may come from other machines without encryption */
    UserProofs(Mailbox mailbox, FrontPort port, boolean plain) {
        this.mailbox = mailbox;
        this.plain = plain;
        this.number = port.nextNumber();
        this.accounts = new KnownAccounts(mailbox, port);
    }

    /**
     * Judges the proof of a connection, on whose event loop this is called, one at a time.
     *
     * @param proof {@code NAME:PASSWORD} or {@code NAME:TOKEN}
     * @param then told on the event loop why it proves nothing; null if it does, and the client is that user from now on
     */
    public void judge(FrontConnection connection, byte[] proof, Consumer<@Nullable Refused> then) {
        judge(connection, proof, true, then);
    }

    /** The same for {@code NAME:TOKEN} alone, which takes no time to check: for whoever proves it with each request. */
    public void judgeToken(FrontConnection connection, byte[] proof, Consumer<@Nullable Refused> then) {
        judge(connection, proof, false, then);
    }

    /**
     * Closes a connection that is not registered with the {@link FrontPort} when its user or token is removed. Call it before
     * the connection authenticates, so that no removal is missed.
     *
     * @return stops that
     */
    public Runnable closeOnRevocation(FrontConnection connection) {
        return accounts.register(connection);
    }

    private void judge(
            FrontConnection connection, byte[] proof, boolean takesPassword, Consumer<@Nullable Refused> then) {
        String text = proof.length <= PROOF_BYTES_MAX ? new String(proof, StandardCharsets.UTF_8) : "";
        int colon = text.indexOf(':');
        InetAddress address = ((InetSocketAddress) connection.channel().remoteAddress()).getAddress();
        if (colon < 0 || Users.whatIsWrongWithName(text.substring(0, colon)) != null) {
            then.accept(Refusals.noAuth("a proof of the scheme user is NAME:PASSWORD or NAME:TOKEN"));
        } else if (!plain && !address.isLoopbackAddress() && !isEncrypted(connection.channel())) {
            then.accept(
                    Refusals.noAuth("this connection is not encrypted, so users prove who they are from the peer's own"
                            + " machine only, unless its configuration sets access.plain"));
        } else {
            accounts.follow();
            new Judgement(connection, text.substring(0, colon), text.substring(colon + 1), takesPassword, then).begin();
        }
    }

    private static boolean isEncrypted(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /** One proof on its way, on the event loop of its connection. */
    private final class Judgement {
        private final FrontConnection connection;
        private final String user;
        private final String secret;
        private final boolean takesPassword;
        private final Consumer<@Nullable Refused> then;
        private final long startNanos = System.nanoTime();

        Judgement(
                FrontConnection connection,
                String user,
                String secret,
                boolean takesPassword,
                Consumer<@Nullable Refused> then) {
            this.connection = connection;
            this.user = user;
            this.secret = secret;
            this.takesPassword = takesPassword;
            this.then = then;
        }

        void begin() {
            ReadStamp newest = new ReadStamp(null, 0, null, true);
            ask(new ClientRequest.GetData(new ZnodePath(Users.pathOf(user)), newest), this::found);
        }

        private void ask(ClientRequest request, Consumer<ServerReply> answered) {
            ReplyHandle handle = (reply, applied) -> connection.outbox().gather(() -> {
                mailbox.internal(new ReplicaInput.AnswersTaken(number, AnswerSize.counted(reply)));
                answered.accept(reply);
            });
            if (!mailbox.client(
                    new ReplicaInput.Requested(number, handle, request, NO_PASSWORD, List.of(Identity.SUPER)))) {
                then.accept(Refusals.busy());
            }
        }

        private void found(ServerReply reply) {
            if (reply instanceof Refused refused && refused.code() != ErrorCode.NO_NODE) {
                then.accept(refused); // another peer may know
            } else if (haveBegun) {
                check(reply);
            } else {
                ask(new ClientRequest.ListSettings(), settings -> {
                    haveBegun = settings instanceof ServerReply.Settings known && hasUsers(known);
                    if (haveBegun) {
                        check(reply);
                    } else { // somebody may have planted that account
                        then.accept(Refusals.noAuth("there are users from semantics version " + SemanticsVersion.USERS
                                + " on, which this ensemble does not have yet"));
                    }
                });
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
                    LOG.warn("the account of {} cannot be read: {}", user, unreadable.getMessage());
                }
            }
            Credential byPassword = new Credential(user, created, null, reply.zxid());
            String token = account.tokenHash(secret);
            if (token != null) {
                proved(new Credential(user, created, token, reply.zxid()));
                return;
            }
            if (!takesPassword) {
                refuse();
                return;
            }

            Channel channel = connection.channel();
            InetAddress address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
            passwords.check(
                    new PasswordChecks.Attempt(address, user, account.password(), secret),
                    channel::isActive,
                    right -> onLoop(() -> {
                        if (right) {
                            proved(byPassword);
                        } else {
                            refuse();
                        }
                    }),
                    () -> onLoop(() -> then.accept(Refusals.busy())));
        }

        private void onLoop(Runnable task) {
            try {
                connection.channel().eventLoop().execute(task);
            } catch (RejectedExecutionException stopped) {
                LOG.debug("an event loop has stopped, and its clients with it");
            }
        }

        private void proved(Credential credential) {
            if (accounts.isOver(credential)) { // since it was read
                refuse();
            } else if (!connection.identities().add(credential)) {
                then.accept(Refusals.noAuth("this connection has proved to be as many as it may"));
            } else {
                LOG.info(
                        "the client at {} has proved to be user:{}",
                        connection.channel().remoteAddress(),
                        user);
                then.accept(null);
            }
        }

        private void refuse() {
            LOG.warn(
                    "the client at {} is refused as user:{}: wrong password or token, or no such user",
                    connection.channel().remoteAddress(),
                    StrangersText.safe(user, LOGGED_CHARS_MAX));
            Refused refused = Refusals.noAuth("there is no user with this name and password or token");
            long wait = REFUSAL_NANOS_MIN - (System.nanoTime() - startNanos);
            Future<?> unused =
                    connection.channel().eventLoop().schedule(() -> then.accept(refused), wait, TimeUnit.NANOSECONDS);
        }
    }

    private static boolean hasUsers(ServerReply.Settings settings) {
        return settings.settings().stream()
                .anyMatch(setting ->
                        setting.name().equals(SemanticsVersion.SETTING) && setting.value() >= SemanticsVersion.USERS);
    }

    /** What a proof comes to that proves nothing. */
    private static final class Refusals {
        static Refused noAuth(String why) {
            return Refused.of(Zxid.ZERO, ErrorCode.NO_AUTH, why);
        }

        static Refused busy() {
            return Refused.of(
                    Zxid.ZERO,
                    ErrorCode.TOO_BUSY,
                    "too many clients prove who they are; try another peer, or again later");
        }
    }
}
