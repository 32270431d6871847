/** Loads blobs, the large values that stay on disk, without blocking the replica, and repairs damaged ones. */
@NullMarked
package io.fluxkeeper.core.replica.blob;

import org.jspecify.annotations.NullMarked;
