/**
 * The command line, with a class per command. Imports the public client, {@code core} values,
 * picocli and JLine, which are optional dependencies of the library. Start with {@link io.fluxkeeper.client.cli.Cli}.
 */
@NullMarked
package io.fluxkeeper.client.cli;

import org.jspecify.annotations.NullMarked;
