/**
 * Spring Boot integration. Start with {@link io.fluxkeeper.spring.FluxkeeperAutoConfiguration}; each subpackage adds
 * one feature. The code is compiled against Spring Boot 3 and uses only APIs that have the same name in Spring Boot 4.
 */
@NullMarked
package io.fluxkeeper.spring;

import org.jspecify.annotations.NullMarked;
