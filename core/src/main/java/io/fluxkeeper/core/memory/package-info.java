/** How a peer divides its memory into budgets, and how clients share each budget. */
@NullMarked
package io.fluxkeeper.core.memory;

import org.jspecify.annotations.NullMarked;
