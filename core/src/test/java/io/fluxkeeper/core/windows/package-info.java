/** Emulates Windows' rules for files, so that storage tests can enforce them on any system. */
package io.fluxkeeper.core.windows;
