/** Loads blobs without blocking the replica, and repairs damaged blobs. A blob is a large value that stays on disk. */
@NullMarked
package io.fluxkeeper.core.replica.blob;

import org.jspecify.annotations.NullMarked;
