package io.fluxkeeper.server.config;

import java.nio.file.Path;

/**
 * SASL authentication for ZooKeeper clients.
 *
 * @param jaas a JAAS file with a {@code Server} section, as for a ZooKeeper server
 * @param removeHostFromPrincipal whether to strip the host from Kerberos principals before ACL checks
 * @param removeRealmFromPrincipal whether to strip the default realm from Kerberos principals before ACL checks
 */
public record SaslSettings(Path jaas, boolean removeHostFromPrincipal, boolean removeRealmFromPrincipal) {}
