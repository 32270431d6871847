package io.fluxkeeper.testing.simulated;

/** The faults that {@link SimulatedEnsemble#troubleFor} can inject. Each is undone after a random time. */
public enum Fault {
    /** A peer loses power and restarts. Peer faults hit the leader more often than the followers. */
    KILL_PEER,
    /** A peer is paused. */
    PAUSE_PEER,
    /** A peer is partitioned from all peers and clients. */
    CUT_OFF_PEER,
    /** Two peers are partitioned from each other. */
    CUT_LINK,
    /** An application process is killed and restarts. */
    KILL_PROCESS,
    /** A process is paused, as by garbage collection; its session may expire. */
    PAUSE_PROCESS,
    /** A process is partitioned from all peers; its session may expire. */
    CUT_OFF_PROCESS,
    /** A process's connections are reset, possibly with requests or responses in flight. */
    BREAK_CONNECTIONS
}
