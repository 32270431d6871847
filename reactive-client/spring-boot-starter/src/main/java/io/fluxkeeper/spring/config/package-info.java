/**
 * Support for {@code spring.config.import=fluxkeeper:PATH}. {@code ImportResolver} and {@code ImportLoader} read the
 * subtree before any beans exist. Afterwards, {@code ImportFollower} keeps the environment up to date, and
 * {@code PropertiesRebinder} rebinds the property objects.
 */
@NullMarked
package io.fluxkeeper.spring.config;

import org.jspecify.annotations.NullMarked;
