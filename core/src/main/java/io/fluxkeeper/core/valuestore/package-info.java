/**
 * States together with the large values that their rows name: checks them at a start, sends them with a state, and gives back
 * the room of those that nothing names any more ({@code core/docs/values.md}). It runs on the store's thread.
 */
@NullMarked
package io.fluxkeeper.core.valuestore;

import org.jspecify.annotations.NullMarked;
