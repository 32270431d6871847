package io.fluxkeeper.server;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds ports for peers that must know each other's addresses before they start, and keep them across restarts. The
 * ports are below the ephemeral range (32768 and up on Linux, 49152 and up elsewhere), so that an outgoing connection
 * cannot take one while its peer is down. To avoid collisions between test JVMs, each process claims a separate block
 * of ports, as long as a block is free. It allocates ports in turn, so that it reuses them late: a client
 * that outlives its ensemble keeps dialling the released ports.
 */
final class FreePorts {
    private static final int LOWEST = 15_000;
    private static final int HIGHEST = 32_000;
    private static final int BLOCK = 2_125;

    /** A prime, so that the turns visit every port. It spreads the ports of a process without a block over all blocks. */
    private static final int STRIDE = 7_919;

    /** The ports that this process has allocated. Synchronize on this set to access it. */
    private static final Set<Integer> IN_USE = new HashSet<>();

    /**
     * A socket that stays bound to the first port of this process's block. Other processes cannot bind that port, so
     * they skip the block. Guarded by {@link #IN_USE}.
     */
    private static @Nullable Socket claim;

    /** Whether this process has looked for a free block. Guarded by {@link #IN_USE}. */
    private static boolean searched;

    /**
     * Counts the ports that were tried. It starts at random, so that a process does not begin with the ports that the
     * block's last owner used first.
     */
    private static final AtomicLong TURN =
            new AtomicLong(ThreadLocalRandom.current().nextInt(HIGHEST));

    private FreePorts() {}

    /** @throws IOException if there are not enough free ports */
    static List<Integer> allocate(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        int block = claimBlock();
        for (int tries = 0; ports.size() < count; tries++) {
            if (tries == BLOCK) {
                release(ports);
                throw new IOException("no free ports between " + LOWEST + " and " + HIGHEST);
            }
            int port = port(block, TURN.getAndIncrement());
            if (reserve(port)) {
                ports.add(port);
            }
        }
        return ports;
    }

    static void release(List<Integer> ports) {
        synchronized (IN_USE) {
            ports.forEach(IN_USE::remove);
        }
    }

    /** Returns the first port of this process's block, or -1 if other processes held all blocks at the first call. */
    private static int claimBlock() throws IOException {
        synchronized (IN_USE) {
            for (int first = LOWEST; !searched && claim == null && first < HIGHEST; first += BLOCK) {
                Socket socket = new Socket();
                try {
                    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first));
                    claim = socket;
                } catch (BindException taken) {
                    socket.close();
                }
            }
            searched = true;
            return claim == null ? -1 : claim.getLocalPort();
        }
    }

    /** Returns the port to try in this turn: one of the block, or without a block one of the whole range. */
    static int port(int block, long turn) {
        return block < 0
                ? LOWEST + Math.floorMod(turn * STRIDE, HIGHEST - LOWEST)
                : block + 1 + Math.floorMod(turn * STRIDE, BLOCK - 1);
    }

    private static boolean reserve(int port) {
        synchronized (IN_USE) {
            return isFree(port) && IN_USE.add(port);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
