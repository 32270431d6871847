package io.fluxkeeper.server.takeover;

import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.migration.zoocfg.ZooKeeperSetup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Holds ZooKeeper's client ports from the fence until the peer listens, so that a restarted server fails instead of
 * occupying them. The sockets do not listen, so clients are refused and keep retrying.
 */
final class PortReservation {
    private final List<Socket> held = new ArrayList<>();

    /** Proves that the server has stopped. This makes a starting server fail, so call it only behind the fence. */
    synchronized void acquire(ZooKeeperSetup setup) throws IOException {
        List<HostPort> addresses = setup.clientAddresses();
        for (HostPort address : addresses.subList(held.size(), addresses.size())) {
            held.add(bind(address, "stop ZooKeeper"));
        }
    }

    synchronized void release() throws IOException {
        while (!held.isEmpty()) {
            held.remove(0).close();
        }
    }

    static void requireClientPortsFree(ZooKeeperSetup setup, String advice) throws IOException {
        for (HostPort address : setup.clientAddresses()) {
            bind(address, advice).close();
        }
    }

    /** Tries the addresses that the peer binds only behind the fence, unless ZooKeeper is going to release them. */
    static void requireNewPortsFree(ServerConfig peer, ZooKeeperSetup setup) throws IOException {
        for (HostPort address : Arrays.asList(peer.peers(), peer.admin(), peer.webSocket())) {
            if (address != null && address.port() != 0 && !setup.otherPorts().contains(address.port())) {
                bind(address, "change the peer's address, or name the port in zoo.cfg if ZooKeeper uses it")
                        .close();
            }
        }
    }

    private static Socket bind(HostPort address, String advice) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setReuseAddress(true); // ZooKeeper's connections are in TIME_WAIT
            socket.bind(new InetSocketAddress(address.host(), address.port()));
            socket.setReuseAddress(false); // or Linux would let another process listen at the port
            return socket;
        } catch (IOException taken) {
            socket.close();
            throw new IOException("cannot listen at " + address + " (" + taken.getMessage() + "); " + advice, taken);
        }
    }
}
