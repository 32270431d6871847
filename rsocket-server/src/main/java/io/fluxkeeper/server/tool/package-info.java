/** The commands of {@code fluxkeeper server} that work on a stopped peer's data directory or on a backup. */
@NullMarked
package io.fluxkeeper.server.tool;

import org.jspecify.annotations.NullMarked;
