/**
 * Periodic work that no client requests: reaping znodes, consistency checks, version upgrades and membership changes.
 */
@NullMarked
package io.fluxkeeper.core.replica.maintenance;

import org.jspecify.annotations.NullMarked;
