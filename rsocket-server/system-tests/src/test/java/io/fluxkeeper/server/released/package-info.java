/** Compatibility tests: the data and programs of released versions must keep working with this version. */
package io.fluxkeeper.server.released;
