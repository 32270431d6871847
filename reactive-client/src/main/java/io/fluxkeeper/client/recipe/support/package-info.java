/** Internal utilities shared by the recipes. */
@NullMarked
package io.fluxkeeper.client.recipe.support;

import org.jspecify.annotations.NullMarked;
