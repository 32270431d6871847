/**
 * The command-line client, with one class per command. It uses the public client API and the value types of
 * {@code core}. It also uses picocli and JLine, which are optional dependencies of the library. Start with
 * {@link io.fluxkeeper.client.cli.Cli}.
 */
@NullMarked
package io.fluxkeeper.client.cli;

import org.jspecify.annotations.NullMarked;
