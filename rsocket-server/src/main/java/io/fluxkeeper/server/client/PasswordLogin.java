package io.fluxkeeper.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.server.front.FrontConnection;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.Identities;
import io.fluxkeeper.server.front.PortKind;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a connection with {@link Users#PASSWORD_SCHEME}. A user also gets the digest, and so keeps the znodes that the same name
 * and password owned before the account was added. Confined to the connection's event loop.
 *
 * @param then receives the error, or null if the connection was authenticated
 */
record PasswordLogin(
        FrontServices front, FrontConnection connection, byte[] credential, Consumer<@Nullable Refused> then) {
    void begin() {
        String account = Users.pathOf(new String(credential, UTF_8).split(":", 2)[0]);
        // The lookup is local, because a digest must also work at a peer without a quorum.
        ReplicaInput lookUp = new ReplicaInput.Inspect(replica -> {
            boolean isUser = replica.znode(account) != null;
            connection.outbox().add(() -> authenticate(isUser));
        });
        if (!front.mailbox().client(lookUp)) {
            then.accept(RequestRejectedException.mailboxFull());
        }
    }

    private void authenticate(boolean isUser) {
        Identities identities = connection.identities();
        if (!identities.authenticate("digest", credential)) {
            then.accept(RequestRejectedException.reply(ErrorCode.NO_AUTH, identities.failureMessage("digest")));
        } else if (isUser || !front.access().admits(PortKind.CLIENTS, identities.known())) {
            // A client that is not admitted gets the same answer for every name.
            front.users().authenticate(connection, credential, why -> then.accept(withHint(why)));
        } else {
            then.accept(null);
        }
    }

    private static @Nullable Refused withHint(@Nullable Refused why) {
        return why == null || why.code() != ErrorCode.NO_AUTH
                ? why
                : RequestRejectedException.reply(
                        ErrorCode.NO_AUTH,
                        why.message() + " (for a digest of that name, pass --auth digest:NAME:PASSWORD)");
    }
}
