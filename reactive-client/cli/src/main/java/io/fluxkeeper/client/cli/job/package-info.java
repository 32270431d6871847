/** Runs the user's programs, and keeps track of all processes that they start. */
@NullMarked
package io.fluxkeeper.client.cli.job;

import org.jspecify.annotations.NullMarked;
