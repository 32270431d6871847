/**
 * Stores the replicated state together with the blobs that it references. This package verifies blobs at startup, sends
 * them with snapshots, and reclaims the space of unreferenced blobs by compaction
 * ({@code core/docs/internals/storage.md#blobs}). Its code runs on the store's thread.
 */
@NullMarked
package io.fluxkeeper.core.valuestore;

import org.jspecify.annotations.NullMarked;
