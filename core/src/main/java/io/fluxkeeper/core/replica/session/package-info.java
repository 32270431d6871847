/** Sessions at run time: attachment to connections, heartbeats and session expiry. */
@NullMarked
package io.fluxkeeper.core.replica.session;

import org.jspecify.annotations.NullMarked;
