/** Backup and restore: writes an ensemble's state at one zxid to a file, and creates a new ensemble from that file. */
@NullMarked
package io.fluxkeeper.core.backup;

import org.jspecify.annotations.NullMarked;
