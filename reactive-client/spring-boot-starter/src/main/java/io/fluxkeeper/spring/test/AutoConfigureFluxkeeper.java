package io.fluxkeeper.spring.test;

import io.fluxkeeper.spring.FluxkeeperAutoConfiguration;
import io.fluxkeeper.spring.config.FluxkeeperConfigAutoConfiguration;
import io.fluxkeeper.spring.discovery.FluxkeeperDiscoveryAutoConfiguration;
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
 * Gives a Spring Boot test an ensemble in its own process, in place of the one that the application's properties name. It lives as
 * long as the application context, in which it is the bean of type {@link io.fluxkeeper.server.EmbeddedEnsemble}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@TestPropertySource(
        properties = "fluxkeeper.config.timeout=0") // imports are read before the embedded ensemble is known
@ContextCustomizerFactories(TestCustomizerFactory.class)
@ImportAutoConfiguration({
    FluxkeeperAutoConfiguration.class,
    FluxkeeperConfigAutoConfiguration.class,
    FluxkeeperLeaderAutoConfiguration.class,
    FluxkeeperDiscoveryAutoConfiguration.class,
    FluxkeeperShedLockAutoConfiguration.class
})
public @interface AutoConfigureFluxkeeper {
    /** 1 starts quickest; 3 survive the death of their leader. */
    int peers() default 1;

    /** Znodes that exist before any bean, each as {@code PATH=TEXT}. Parents are created too. */
    String[] znodes() default {};
}
