/** What was promised to the users of released versions: their data and their programs go on in this one. */
package io.fluxkeeper.server.released;
