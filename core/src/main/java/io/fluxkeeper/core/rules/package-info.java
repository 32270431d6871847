/** The semantics versions at which execution and storage have changed. */
@NullMarked
package io.fluxkeeper.core.rules;

import org.jspecify.annotations.NullMarked;
