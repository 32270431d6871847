/**
 * Group membership and service discovery. Start with {@link io.fluxkeeper.client.recipe.member.Group} or
 * {@link io.fluxkeeper.client.recipe.member.ServiceDirectory}.
 */
@NullMarked
package io.fluxkeeper.client.recipe.member;

import org.jspecify.annotations.NullMarked;
