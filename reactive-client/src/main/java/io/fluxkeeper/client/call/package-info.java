/**
 * The parts of a call between the public API and the session: the client's root, values, paging, retries, and what the
 * ensemble supports. Knows nothing of {@code FluxkeeperClient}. Internal.
 */
@NullMarked
package io.fluxkeeper.client.call;

import org.jspecify.annotations.NullMarked;
