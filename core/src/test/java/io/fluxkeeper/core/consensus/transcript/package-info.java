/**
 * Transcripts: runs of a whole ensemble as text, with each command followed by its output. They serve as both
 * documentation and tests. This package is algorithm-independent: each algorithm supplies its cluster and any extra
 * commands. It may import the consensus tests. Start at {@link io.fluxkeeper.core.consensus.transcript.Transcript}.
 */
@NullMarked
package io.fluxkeeper.core.consensus.transcript;

import org.jspecify.annotations.NullMarked;
