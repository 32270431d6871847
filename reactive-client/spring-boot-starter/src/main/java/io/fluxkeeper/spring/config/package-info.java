/**
 * {@code spring.config.import=fluxkeeper:PATH}. {@code ImportResolver} and {@code ImportLoader} read the subtree before there are
 * beans; {@code ImportFollower} then keeps the environment up to date, and {@code PropertiesRebinder} the objects bound to it.
 */
@NullMarked
package io.fluxkeeper.spring.config;

import org.jspecify.annotations.NullMarked;
