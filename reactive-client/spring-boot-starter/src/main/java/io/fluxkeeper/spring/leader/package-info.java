/** Work that one instance of an application does; begin with {@link io.fluxkeeper.spring.leader.LeaderOnly}. */
@NullMarked
package io.fluxkeeper.spring.leader;

import org.jspecify.annotations.NullMarked;
