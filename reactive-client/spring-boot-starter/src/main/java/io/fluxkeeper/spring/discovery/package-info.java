/** Spring Cloud's discovery and registration, in the layout of Spring Cloud ZooKeeper, which {@code InstanceLayout} knows. */
@NullMarked
package io.fluxkeeper.spring.discovery;

import org.jspecify.annotations.NullMarked;
