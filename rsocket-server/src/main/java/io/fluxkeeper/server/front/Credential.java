package io.fluxkeeper.server.front;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import org.jspecify.annotations.Nullable;

/**
 * The credential with which a client authenticated as a user. Revoking it closes the connection.
 *
 * @param created the zxid that created the user. A user who is removed and created again has a new zxid, so the old
 *     credential stays revoked
 * @param token the token's hash as stored in the account, or null if the client used a password. Changing a password
 *     does not revoke the credential
 * @param verifiedAt the zxid of the state in which the credential was verified
 */
record Credential(String user, Zxid created, @Nullable String token, Zxid verifiedAt) {
    Identity identity() {
        return new Identity(Users.SCHEME, user);
    }
}
