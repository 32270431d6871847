package org.springframework.boot;

import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Declares Spring Boot 4's interface of this name, so that the starter compiles against Spring Boot 3. It is not
 * packaged, but hides the real interface in this module's tests, so the two must match.
 */
public interface EnvironmentPostProcessor {
    void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application);
}
