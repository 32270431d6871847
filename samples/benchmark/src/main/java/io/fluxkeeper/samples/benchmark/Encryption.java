package io.fluxkeeper.samples.benchmark;

/** Whether Fluxkeeper peers have a secret, so that all connections are encrypted and authenticated. */
enum Encryption {
    NONE,
    SECRET
}
