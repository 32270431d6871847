package io.fluxkeeper.samples.benchmark;

/** Whether the connections of Fluxkeeper peers and clients use TLS. */
enum Encryption {
    NONE,
    TLS
}
