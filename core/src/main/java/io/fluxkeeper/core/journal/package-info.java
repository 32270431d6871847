/**
 * The write-ahead log, which makes a write durable before it is acknowledged.
 * {@link io.fluxkeeper.core.journal.Journal} is the interface, {@link io.fluxkeeper.core.journal.FileJournal}
 * implements it with segment files, and {@link io.fluxkeeper.core.journal.JournalRecovery} evaluates them at startup.
 * Depends on the records of {@code core.consensus}, and accesses files only through
 * {@link io.fluxkeeper.core.journal.FileSystemPort}. {@code core/docs/internals/storage.md} describes formats and
 * recovery.
 */
@NullMarked
package io.fluxkeeper.core.journal;

import org.jspecify.annotations.NullMarked;
