/**
 * Replicated sessions, and the reply tables that make their writes exactly-once. Start at
 * {@link io.fluxkeeper.core.session.SessionTable}. The timers for session expiry are not replicated; they are in
 * {@code core.replica.session.SessionExpiry}.
 *
 * <p>Depends on the common types, {@code core.binary}, and the stamps and replies of {@code core.protocol}, but not on
 * the tree's rules, the log or the store.
 */
@NullMarked
package io.fluxkeeper.core.session;

import org.jspecify.annotations.NullMarked;
