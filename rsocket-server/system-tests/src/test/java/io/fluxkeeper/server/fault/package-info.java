/**
 * Fault injection with real processes, sockets and disks: SIGKILL, SIGSTOP and SIGCONT, and proxies that make links
 * between peers slow, cut or one-way. Runs are not reproducible: a seed only selects the victims and the timing. The
 * simulation's checkers verify the clients' responses. Not covered: power loss (the page cache survives a kill) and
 * disks that ignore fsync.
 */
@org.jspecify.annotations.NullMarked
package io.fluxkeeper.server.fault;
