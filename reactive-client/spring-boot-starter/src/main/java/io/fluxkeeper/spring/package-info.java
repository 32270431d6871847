/**
 * The client as a bean of Spring Boot; begin with {@link io.fluxkeeper.spring.FluxkeeperAutoConfiguration}. Each package below
 * adds one feature. All of them are compiled for Spring Boot 3 and use only what Spring Boot 4 has under the same name.
 */
@NullMarked
package io.fluxkeeper.spring;

import org.jspecify.annotations.NullMarked;
