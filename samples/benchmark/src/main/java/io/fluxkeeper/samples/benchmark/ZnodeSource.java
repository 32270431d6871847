package io.fluxkeeper.samples.benchmark;

import java.util.List;

/** The clients of an ensemble, and the znodes they work on. */
interface ZnodeSource {
    /** Assigns the clients to the peers round-robin, one peer per client, so that the load is spread evenly. */
    void connect(List<String> addresses) throws Exception;

    /** Creates the znodes that the workload reads and writes. */
    void fill() throws Exception;

    /** Returns a load that uses all connections. The caller starts it. */
    Load load();
}
