/**
 * Spring Cloud service discovery and registration, in the format of Spring Cloud ZooKeeper (see
 * {@code InstanceLayout}).
 */
@NullMarked
package io.fluxkeeper.spring.discovery;

import org.jspecify.annotations.NullMarked;
