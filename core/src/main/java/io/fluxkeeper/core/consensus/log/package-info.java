/** The replicated log: its entries, the part that is kept in memory, and the records that make it durable. */
@NullMarked
package io.fluxkeeper.core.consensus.log;

import org.jspecify.annotations.NullMarked;
