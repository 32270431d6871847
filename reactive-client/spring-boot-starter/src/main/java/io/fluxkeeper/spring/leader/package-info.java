/** Leader election among an application's instances. Start with {@link io.fluxkeeper.spring.leader.LeaderOnly}. */
@NullMarked
package io.fluxkeeper.spring.leader;

import org.jspecify.annotations.NullMarked;
