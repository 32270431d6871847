/**
 * Blobs (large values kept in the journal) as the replica sees them: references, and a cache of their bytes. This
 * package knows nothing about the files that hold them ({@code core/docs/internals/storage.md#blobs}).
 */
@NullMarked
package io.fluxkeeper.core.value;

import org.jspecify.annotations.NullMarked;
