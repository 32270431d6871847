/** Error messages about user-supplied files. Both the server and the command-line client use them. */
@NullMarked
package io.fluxkeeper.link.file;

import org.jspecify.annotations.NullMarked;
