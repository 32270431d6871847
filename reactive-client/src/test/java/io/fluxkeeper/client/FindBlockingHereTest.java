package io.fluxkeeper.client;

import io.fluxkeeper.core.blocking.FindBlockingTest;

/** Checks that BlockHound is active in this module's test JVMs. */
class FindBlockingHereTest extends FindBlockingTest {}
