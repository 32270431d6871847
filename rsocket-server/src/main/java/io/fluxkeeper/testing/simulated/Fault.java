package io.fluxkeeper.testing.simulated;

/** What {@link SimulatedEnsemble#troubleFor} may do. Each lasts for a while and is then undone. */
public enum Fault {
    /** A peer loses power and starts again. Faults of peers strike the leader more often than the others. */
    KILL_PEER,
    /** A peer stands still. */
    PAUSE_PEER,
    /** A peer reaches neither peers nor clients. */
    CUT_OFF_PEER,
    /** Two peers do not reach each other. */
    CUT_LINK,
    /** A process of the application is killed and starts again. */
    KILL_PROCESS,
    /** A process stands still, as in a garbage collection; its session may expire. */
    PAUSE_PROCESS,
    /** A process reaches no peer; its session may expire. */
    CUT_OFF_PROCESS,
    /** The connections of a process break, with requests or answers on their way. */
    BREAK_CONNECTIONS
}
