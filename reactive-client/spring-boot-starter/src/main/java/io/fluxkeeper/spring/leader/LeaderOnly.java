package io.fluxkeeper.spring.leader;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method only in the instance that leads; in all others, a call does nothing. Usually next to {@code @Scheduled}.
 *
 * <p>Before another instance can lead, a {@code void} method is interrupted, and a {@code Mono} or {@code Flux} is cancelled and
 * fails with {@link java.util.concurrent.CancellationException}. As with {@code @Transactional}, calls from within the same
 * bean are not intercepted.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface LeaderOnly {
    /** The office; may have placeholders. Methods of the same office run in the same instance. */
    String value() default Leadership.DEFAULT_OFFICE;
}
