/** The client's recipes with real peers. */
@NullMarked
package io.fluxkeeper.server.recipe;

import org.jspecify.annotations.NullMarked;
