/** Internal utilities shared by the client and the recipes. */
@NullMarked
package io.fluxkeeper.client.support;

import org.jspecify.annotations.NullMarked;
