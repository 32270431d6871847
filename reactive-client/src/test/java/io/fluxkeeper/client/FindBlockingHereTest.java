package io.fluxkeeper.client;

import io.fluxkeeper.core.blocking.FindBlockingTest;

/** The same for this module's test JVMs. */
class FindBlockingHereTest extends FindBlockingTest {}
