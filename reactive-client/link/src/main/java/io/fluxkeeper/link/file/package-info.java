/** Error texts for the files that users name, shared by the server and the command line. */
@NullMarked
package io.fluxkeeper.link.file;

import org.jspecify.annotations.NullMarked;
