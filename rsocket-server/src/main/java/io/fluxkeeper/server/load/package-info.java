/**
 * Finds the clients and paths that cause a peer's load. Event loops feed a random sample of fixed size
 * ({@link io.fluxkeeper.server.load.LoadMonitor}), which is aggregated only when somebody asks for a report.
 */
@NullMarked
package io.fluxkeeper.server.load;

import org.jspecify.annotations.NullMarked;
