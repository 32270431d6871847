/**
 * The words for a znode that clients, tree and disk share: its path, its {@link io.fluxkeeper.core.znode.Stat}, who may
 * do what with it. Imports only the root package and {@code core.binary}; the tree itself is {@code core.tree}.
 */
@NullMarked
package io.fluxkeeper.core.znode;

import org.jspecify.annotations.NullMarked;
