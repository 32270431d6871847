package org.springframework.boot;

import org.springframework.core.env.ConfigurableEnvironment;

/**
 * A compile-time copy of the Spring Boot 4 interface, which Spring Boot 3 lacks. The copy is excluded from the jar. It
 * shadows the real interface in this module's tests, so it must declare the same methods.
 */
public interface EnvironmentPostProcessor {
    void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application);
}
