/** What the server and the command line need from the process that they run in. */
@NullMarked
package io.fluxkeeper.link.process;

import org.jspecify.annotations.NullMarked;
