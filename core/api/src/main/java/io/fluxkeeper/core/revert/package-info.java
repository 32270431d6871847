/** Plans the writes that revert a subtree. The Java client and the admin port share it. */
@NullMarked
package io.fluxkeeper.core.revert;

import org.jspecify.annotations.NullMarked;
