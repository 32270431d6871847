/** Tests of the client's recipes against real peers. */
@NullMarked
package io.fluxkeeper.server.recipe;

import org.jspecify.annotations.NullMarked;
