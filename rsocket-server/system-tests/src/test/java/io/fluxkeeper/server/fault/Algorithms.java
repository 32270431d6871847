package io.fluxkeeper.server.fault;

import java.util.stream.Stream;

/** Method sources for expensive tests, which take one algorithm unless {@code -Dfault.bothAlgorithms} is set. */
final class Algorithms {

    static final String ZAB_OR_BOTH = "io.fluxkeeper.server.fault.Algorithms#zabOrBoth";
    static final String MULTI_PAXOS_OR_BOTH = "io.fluxkeeper.server.fault.Algorithms#multiPaxosOrBoth";

    private Algorithms() {}

    static Stream<String> zabOrBoth() {
        return orBoth("zab");
    }

    static Stream<String> multiPaxosOrBoth() {
        return orBoth("multi-paxos");
    }

    private static Stream<String> orBoth(String algorithm) {
        return Boolean.getBoolean("fault.bothAlgorithms") ? Stream.of("zab", "multi-paxos") : Stream.of(algorithm);
    }
}
