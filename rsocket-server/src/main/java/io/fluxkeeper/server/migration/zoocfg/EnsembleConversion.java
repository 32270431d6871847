package io.fluxkeeper.server.migration.zoocfg;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts the {@code server.N} lines, and determines which server this configuration file belongs to. */
final class EnsembleConversion {
    private final SourceSettings source;
    private final ConvertedConfig target;
    private final List<ServerLine> servers;
    private final @Nullable ServerLine own;

    /** @param givenId the server id from {@code --id}, or null to look for the id in ZooKeeper's data directory */
    EnsembleConversion(SourceSettings source, ConvertedConfig target, @Nullable Integer givenId) throws IOException {
        this.source = source;
        this.target = target;
        this.servers = source.names("server\\.-?\\d+").stream()
                .map(name -> ServerLine.parse(source, name))
                .sorted(Comparator.comparingInt(ServerLine::id))
                .toList();
        Integer id = givenId != null ? givenId : findId(source, servers);
        this.own = servers.stream()
                .filter(server -> id != null && server.id() == id)
                .findFirst()
                .orElse(null);
        if (id != null && own == null && !servers.isEmpty()) {
            target.refuse("server." + id, "there is no such line; pass this server's id with --id");
        }
    }

    private static @Nullable Integer findId(SourceSettings source, List<ServerLine> servers) throws IOException {
        for (ServerLine server : servers) {
            if (servers.size() == 1 || ServerLine.isWildcard(server.quorum())) {
                // Only a server's own server.N line can have a wildcard address, so this line is ours.
                return server.id();
            }
        }
        Path file = Path.of(source.text("dataDir", ""), "myid");
        String id = Files.isReadable(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
                : "";
        return id.matches("\\d{1,9}") ? Integer.valueOf(id) : null;
    }

    /** Returns the client address in this server's {@code server.N} line, or null if there is none. */
    @Nullable HostPort clientAddress() {
        return ownProperty(server -> Optional.ofNullable(server.clients()), Optional.<HostPort>empty())
                .orElse(null);
    }

    /**
     * Returns a property of this server's {@code server.N} line. If the server's id is unknown, the property must be
     * the same in all lines.
     */
    private <T> T ownProperty(Function<ServerLine, T> property, T standalone) {
        List<T> values = (own == null ? servers : List.of(own))
                .stream().map(property).distinct().toList();
        if (values.size() > 1) {
            throw new IllegalArgumentException(
                    "the servers listen at different addresses; convert once per server, with its --id");
        }
        return values.isEmpty() ? standalone : values.get(0);
    }

    /**
     * Whether the server needs a peer port. As in ZooKeeper, a single {@code server.N} line is ignored unless
     * standalone mode is disabled.
     */
    boolean hasPeerPort() {
        return servers.size()
                > (source.choice("standaloneEnabled", "true", "false").equals("true") ? 1 : 0);
    }

    /** Whether other machines can reach the peer port. */
    boolean hasRemotePeerPort() {
        return hasPeerPort() && (!isOnLoopback() || source.flag("quorumListenOnAllIPs"));
    }

    private boolean isOnLoopback() {
        return servers.stream().allMatch(server -> ServerLine.isLoopback(server.quorum()));
    }

    /** The ids of all servers; empty for a standalone server. */
    Set<PeerId> ids() {
        return hasPeerPort()
                ? servers.stream().map(server -> new PeerId(server.id())).collect(Collectors.toCollection(TreeSet::new))
                : Set.of();
    }

    boolean isObserver() {
        return own != null && own.observer();
    }

    void convert() {
        target.note(
                "client",
                "ZooKeeper had no equivalent of Fluxkeeper's native port, so this port listens only on this"
                        + " machine. To use the command line and the console across peers, set its public"
                        + " address, which needs a secret");
        if (!hasPeerPort()) {
            return;
        }
        target.setYaml(
                ConfigKey.ID,
                "${FLUXKEEPER_ID" + (own == null ? "" : ":" + own.id())
                        + "}   # the number in the myid file of the old dataDir");
        target.setYaml(
                ConfigKey.ENSEMBLE,
                servers.stream()
                        .map(server -> "\n  " + server.id() + ": \"" + member(server) + "\"")
                        .collect(Collectors.joining()));
        if (!isOnLoopback()) {
            target.set(
                    ConfigKey.CLIENT,
                    new HostPort(ServerConfig.DEFAULT_CLIENTS.host(), ownProperty(this::nativePort, 0)));
        }
        if (source.flag("quorumListenOnAllIPs") || (own != null && ServerLine.isWildcard(own.quorum()))) {
            target.set(
                    ConfigKey.PEER,
                    ServerLine.address(
                            null, ownProperty(server -> server.quorum().port(), 0)));
        }
        for (ServerLine server : servers) {
            if (ServerLine.isWildcard(server.quorum())) {
                target.note(
                        "server." + server.id(),
                        "set FLUXKEEPER_HOST to the name by which the other peers reach this server");
            }
            if (server.observer()) {
                target.note(
                        "peer " + server.id() + " was an observer",
                        "once all peers are up, run "
                                + target.command("ensemble " + server.id() + "=" + member(server) + ":observer"));
            }
        }
    }

    private String member(ServerLine server) {
        HostPort quorum = server.quorum();
        return (ServerLine.isWildcard(quorum) ? "${FLUXKEEPER_HOST}:" + quorum.port() : quorum) + ":"
                + nativePort(server);
    }

    /** Returns the server's port for native clients. Servers that share a host get consecutive ports. */
    private int nativePort(ServerLine server) {
        return ServerConfig.DEFAULT_CLIENTS.port()
                + (int) servers.stream()
                        .filter(other -> other.id() < server.id()
                                && other.quorum().host().equals(server.quorum().host()))
                        .count();
    }
}
