package io.fluxkeeper.server;

import io.fluxkeeper.core.blocking.FindBlockingTest;

/** The same for this module's test JVMs. */
class FindBlockingHereTest extends FindBlockingTest {}
