/**
 * The audit log ({@link io.fluxkeeper.server.audit.AuditLog}) and the slow request log. Lines are written on a
 * dedicated thread, so that a slow disk blocks no event loop.
 */
@NullMarked
package io.fluxkeeper.server.audit;

import org.jspecify.annotations.NullMarked;
