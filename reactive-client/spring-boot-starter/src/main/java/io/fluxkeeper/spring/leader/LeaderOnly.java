package io.fluxkeeper.spring.leader;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method only on the leader instance; on other instances, a call does nothing. Typically combined with
 * {@code @Scheduled} or {@code @Async}.
 *
 * <p>Before another instance can become leader, a running {@code void} method is interrupted, and a {@code Mono} or
 * {@code Flux} is cancelled and fails with {@link java.util.concurrent.CancellationException}. As with
 * {@code @Transactional}, calls from within the same bean are not intercepted; the starter warns of them at startup, and of the other places where the annotation has no effect.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface LeaderOnly {
    /**
     * The name of the election, which other parts of this API call an "office". The name may contain property
     * placeholders. All methods that name the same election run on the same instance.
     */
    String value() default Leadership.DEFAULT_OFFICE;
}
