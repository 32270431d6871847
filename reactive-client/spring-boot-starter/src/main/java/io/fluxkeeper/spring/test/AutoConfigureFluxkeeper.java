package io.fluxkeeper.spring.test;

import io.fluxkeeper.spring.FluxkeeperAutoConfiguration;
import io.fluxkeeper.spring.config.FluxkeeperConfigAutoConfiguration;
import io.fluxkeeper.spring.discovery.FluxkeeperDiscoveryAutoConfiguration;
import io.fluxkeeper.spring.integration.FluxkeeperIntegrationAutoConfiguration;
import io.fluxkeeper.spring.leader.FluxkeeperLeaderAutoConfiguration;
import io.fluxkeeper.spring.shedlock.FluxkeeperShedLockAutoConfiguration;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.ContextCustomizerFactories;
import org.springframework.test.context.TestPropertySource;

/**
 * Runs a Spring Boot test against an embedded, in-process ensemble instead of the configured one. The ensemble lives as
 * long as the application context and is available as a bean of type {@link io.fluxkeeper.server.EmbeddedEnsemble}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@TestPropertySource(
        properties = "fluxkeeper.config.timeout=0") // defer config imports until the embedded ensemble is up
@ContextCustomizerFactories(TestCustomizerFactory.class)
@ImportAutoConfiguration({
    FluxkeeperAutoConfiguration.class,
    FluxkeeperConfigAutoConfiguration.class,
    FluxkeeperLeaderAutoConfiguration.class,
    FluxkeeperDiscoveryAutoConfiguration.class,
    FluxkeeperIntegrationAutoConfiguration.class,
    FluxkeeperShedLockAutoConfiguration.class
})
public @interface AutoConfigureFluxkeeper {
    /** The number of peers. One starts fastest; three tolerate the loss of the leader. */
    int peers() default 1;

    /** Znodes to create, with their parents, before any bean is created. Each is given as {@code PATH=TEXT}. */
    String[] znodes() default {};
}
