/**
 * The loop that runs a replica: its mailbox, its thread, and its output to the journal thread and the store thread.
 * Start with {@code ReplicaLoop}.
 */
@NullMarked
package io.fluxkeeper.server.loop;

import org.jspecify.annotations.NullMarked;
