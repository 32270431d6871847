package io.fluxkeeper.server.config;

import io.fluxkeeper.link.tls.TlsFiles;

/**
 * A peer's TLS settings.
 *
 * @param clients the mode of the client ports
 * @param peers the mode of connections between peers
 * @param certificatesRequired whether a TLS client must present a certificate
 */
public record TlsSettings(TlsFiles files, TlsUse clients, TlsUse peers, boolean certificatesRequired) {}
