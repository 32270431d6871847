/** Test support for applications. Requires {@code fluxkeeper-server} and {@code spring-boot-starter-test}. */
@NullMarked
package io.fluxkeeper.spring.test;

import org.jspecify.annotations.NullMarked;
