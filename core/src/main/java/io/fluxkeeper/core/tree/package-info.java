/**
 * The znode tree and its rules. Start with {@link io.fluxkeeper.core.tree.TreePlan}, which computes the effect of an
 * operation, and {@link io.fluxkeeper.core.tree.ZnodeTree}, which holds the znodes. Depends on {@code core.protocol}
 * for operations and rejections.
 */
@NullMarked
package io.fluxkeeper.core.tree;

import org.jspecify.annotations.NullMarked;
