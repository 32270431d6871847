/** Compatibility tests: the data of every release, and the programs of the last one, must keep working with this version. */
package io.fluxkeeper.server.released;
