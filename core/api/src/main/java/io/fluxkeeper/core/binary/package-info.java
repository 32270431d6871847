/**
 * The binary encoding of peer messages, the journal and the store: big-endian numbers and length-prefixed bytes. Start
 * with {@link io.fluxkeeper.core.binary.BinaryWriter}. Has no dependencies on other Fluxkeeper packages.
 */
@NullMarked
package io.fluxkeeper.core.binary;

import org.jspecify.annotations.NullMarked;
