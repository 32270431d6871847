/**
 * The znode value types shared by clients, the tree and storage: paths, {@link io.fluxkeeper.core.znode.Stat}, ACLs and
 * quotas. Depends only on the root package and {@code core.binary}. The tree itself is in {@code core.tree}.
 */
@NullMarked
package io.fluxkeeper.core.znode;

import org.jspecify.annotations.NullMarked;
