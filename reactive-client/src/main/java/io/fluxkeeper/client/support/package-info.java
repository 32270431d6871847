/** Internal utilities shared by the client and the recipes. They depend only on the public value types and exceptions. */
@NullMarked
package io.fluxkeeper.client.support;

import org.jspecify.annotations.NullMarked;
