/**
 * Group membership and service discovery. Start with {@link io.fluxkeeper.client.recipe.member.Groups} or
 * {@link io.fluxkeeper.client.recipe.member.Services}.
 */
@NullMarked
package io.fluxkeeper.client.recipe.member;

import org.jspecify.annotations.NullMarked;
