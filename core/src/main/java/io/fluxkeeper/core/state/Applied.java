package io.fluxkeeper.core.state;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Change;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying one transaction.
 *
 * @param transaction null if the entry was a no-op or undecodable, in which case nobody waits for a reply
 * @param reply the reply for the client. The password in a {@code SessionOpened} is empty, because only the peer that
 *     received the request knows it
 * @param changes the changes to the tree, in order; empty for a rejected transaction
 * @param attached the session that was opened or attached; null for none
 * @param ended the session that was closed or expired; null for none
 * @param defect the internal error behind a {@code SYSTEM_ERROR} reply, for logs and alerts; null for none. Not part of
 *     the replicated state
 * @param denied a missing permission that was ignored because ACLs are not enforced; null for none
 */
public record Applied(
        @Nullable Transaction transaction,
        ServerReply reply,
        List<Change> changes,
        @Nullable SessionId attached,
        @Nullable SessionId ended,
        @Nullable RuntimeException defect,
        @Nullable String denied) {}
