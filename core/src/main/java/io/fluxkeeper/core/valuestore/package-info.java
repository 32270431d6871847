/**
 * States together with the blobs that their rows reference. Verifies blobs at startup, sends them with snapshots, and
 * reclaims the space of unreferenced blobs by compaction ({@code core/docs/internals/storage.md#blobs}). Runs on the
 * store's thread.
 */
@NullMarked
package io.fluxkeeper.core.valuestore;

import org.jspecify.annotations.NullMarked;
