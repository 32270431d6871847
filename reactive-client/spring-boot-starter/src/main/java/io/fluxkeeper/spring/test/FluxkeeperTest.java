package io.fluxkeeper.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration;
import org.springframework.boot.test.autoconfigure.json.AutoConfigureJson;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.annotation.AliasFor;

/**
 * A test slice with an embedded ensemble. It contains the starter's beans, Spring Boot's JSON mapper, the application class, its
 * {@code @ConfigurationProperties}, and anything the test adds with {@code @Import}. To test the whole application,
 * combine {@code @SpringBootTest} with {@link AutoConfigureFluxkeeper}.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@OverrideAutoConfiguration(enabled = false)
@AutoConfigureJson
@AutoConfigureFluxkeeper
public @interface FluxkeeperTest {
    /** See {@link AutoConfigureFluxkeeper#peers}. */
    @AliasFor(annotation = AutoConfigureFluxkeeper.class)
    int peers() default 1;

    /** See {@link AutoConfigureFluxkeeper#znodes}. */
    @AliasFor(annotation = AutoConfigureFluxkeeper.class)
    String[] znodes() default {};

    /** Properties for this test, each as {@code KEY=VALUE}. */
    @AliasFor(annotation = SpringBootTest.class)
    String[] properties() default {};
}
