/** HDFS with automatic failover through Fluxkeeper. Start with {@link io.fluxkeeper.samples.hdfs.HdfsSample}. */
@NullMarked
package io.fluxkeeper.samples.hdfs;

import org.jspecify.annotations.NullMarked;
