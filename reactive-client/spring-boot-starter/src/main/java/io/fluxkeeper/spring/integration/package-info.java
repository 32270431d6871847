/** Spring Integration's lock registry, backed by Fluxkeeper. */
@NullMarked
package io.fluxkeeper.spring.integration;

import org.jspecify.annotations.NullMarked;
