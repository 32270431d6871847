package io.fluxkeeper.server.front;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Account;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;

/**
 * The credential with which a client authenticated as a user. Revoking it closes the connection.
 *
 * @param created the zxid that created the user. A user who is removed and created again has a new zxid, so the old
 *     credential stays revoked
 * @param hash the stored hash of the token or password that the client used, as in {@link Account#hashes}
 * @param verifiedAt the zxid of the state in which the credential was verified
 */
record Credential(String user, Zxid created, String hash, Zxid verifiedAt) {
    Identity identity() {
        return new Identity(Users.SCHEME, user);
    }
}
