package io.fluxkeeper.samples.processes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free ports on 127.0.0.1 below the ephemeral range. An ephemeral port could be taken by an outgoing connection
 * before the child process binds it. Embedded ensembles reserve ports from 15000 on, which look free while a peer is down.
 */
public final class Ports {
    private static final int LOWEST = 10_000;
    private static final int HIGHEST = 15_000;
    private static final int TRIES = 1_000;

    /** Ports are given out in turn, because one that is taken may look free: only ZooKeeper's leader binds its quorum port. */
    private static int next = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST);

    private Ports() {}

    /** Returns {@code count} distinct ports that are currently free. */
    public static synchronized List<Integer> free(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int tries = 0; tries < TRIES && ports.size() < count; tries++) {
            int port = next;
            next = port + 1 < HIGHEST ? port + 1 : LOWEST;
            if (isFree(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new IOException("no free ports between " + LOWEST + " and " + HIGHEST);
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
