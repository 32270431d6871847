package io.fluxkeeper.server.acceptance;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The configuration keys whose effect a test checks. The test must fail if any of them is ignored. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@interface ChecksKeys {
    String[] value();
}
