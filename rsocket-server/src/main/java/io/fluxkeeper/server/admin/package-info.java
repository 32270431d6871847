/**
 * The admin HTTP port, for probes, monitoring and operators. It has a dedicated event loop, opens first and closes
 * last. {@link io.fluxkeeper.server.admin.AdminListener} accepts requests, and each
 * {@link io.fluxkeeper.server.admin.AdminEndpoint} handles one path.
 */
@NullMarked
package io.fluxkeeper.server.admin;

import org.jspecify.annotations.NullMarked;
