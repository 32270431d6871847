/**
 * Counts the words of many files with workers that are killed at random. Depends on the client and the child process
 * helpers. Start with {@link io.fluxkeeper.samples.wordcount.CountingWorker}, which is the code an application would
 * write.
 */
@NullMarked
package io.fluxkeeper.samples.wordcount;

import org.jspecify.annotations.NullMarked;
