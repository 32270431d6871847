/**
 * Large values as the replica sees them: by name, with a cache of their bytes. It knows nothing of the files that they are
 * in ({@code core/docs/values.md}).
 */
@NullMarked
package io.fluxkeeper.core.value;

import org.jspecify.annotations.NullMarked;
