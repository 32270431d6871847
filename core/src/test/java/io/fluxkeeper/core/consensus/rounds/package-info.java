/**
 * Schedules of short rounds, in each of which several faults and a change of the voters overlap. They run the shipped
 * consensus classes without a replica, and check only what a client was promised.
 */
package io.fluxkeeper.core.consensus.rounds;
