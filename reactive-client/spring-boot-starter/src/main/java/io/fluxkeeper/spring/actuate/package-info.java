/** Health and metrics, for applications with Spring Boot's Actuator. */
@NullMarked
package io.fluxkeeper.spring.actuate;

import org.jspecify.annotations.NullMarked;
