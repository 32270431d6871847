package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;

/**
 * Describes one service in a comparison.
 *
 * @param name the label in the result table
 * @param loadClassPath the class path of the load generator, including the client library
 */
record ServiceSpec(String name, EnsembleLauncher ensemble, Client client, String loadClassPath) {}
