/**
 * Who belongs to the ensemble and whose votes count: bootstrap, joint consensus, detection of copied or rolled-back
 * data directories, and unsafe recovery. The same for both algorithms.
 */
@NullMarked
package io.fluxkeeper.core.consensus.membership;

import org.jspecify.annotations.NullMarked;
