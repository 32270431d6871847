/** HBase coordinated by Fluxkeeper. Start with {@link io.fluxkeeper.samples.hbase.HBaseSample}. */
@NullMarked
package io.fluxkeeper.samples.hbase;

import org.jspecify.annotations.NullMarked;
