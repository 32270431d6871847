package io.fluxkeeper.server;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds ports for peers that must know each other's addresses before they start, and keep them across restarts. The
 * ports are below the ephemeral range (32768 and up on Linux, 49152 and up elsewhere), so that an outgoing connection
 * cannot take one while its peer is down. To avoid collisions between test JVMs, each process claims a separate block
 * of ports, as long as a block is free. It allocates the block's ports in turn, so that it reuses them late: a client
 * that outlives its ensemble keeps dialling the released ports.
 */
final class FreePorts {
    private static final int LOWEST = 15_000;
    private static final int HIGHEST = 32_000;
    private static final int BLOCK = 2_125;
    /** The ports that this process has allocated. Synchronize on this set to access it. */
    private static final Set<Integer> IN_USE = new HashSet<>();

    /**
     * A socket that stays bound to the first port of this process's block. Other processes cannot bind that port, so
     * they skip the block. Guarded by {@link #IN_USE}.
     */
    private static @Nullable Socket claim;

    /** The offsets of the ports in a block, the least recently tried first. Guarded by {@link #IN_USE}. */
    private static final Queue<Integer> OFFSETS = shuffledOffsets();

    private FreePorts() {}

    /** @throws IOException if there are not enough free ports */
    static List<Integer> allocate(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        RandomGenerator random = new SplittableRandom(); // the default needs jdk.random, which some runtimes lack
        int block = claimBlock();
        for (int tries = 0; ports.size() < count; tries++) {
            if (tries == BLOCK) {
                release(ports);
                throw new IOException("no free ports between " + LOWEST + " and " + HIGHEST);
            }
            int port = block < 0 ? random.nextInt(LOWEST, HIGHEST) : block + nextOffset();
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

    /** Returns the first port of this process's block, or -1 while other processes hold all blocks. */
    private static int claimBlock() throws IOException {
        synchronized (IN_USE) {
            for (int first = LOWEST; claim == null && first < HIGHEST; first += BLOCK) {
                Socket socket = new Socket();
                try {
                    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first));
                    claim = socket;
                } catch (BindException taken) {
                    socket.close();
                }
            }
            return claim == null ? -1 : claim.getLocalPort();
        }
    }

    /** The order is random, so that a process does not begin with the ports that the block's last owner used first. */
    private static Queue<Integer> shuffledOffsets() {
        List<Integer> offsets =
                new ArrayList<>(IntStream.range(1, BLOCK).boxed().toList());
        Collections.shuffle(offsets);
        return new ArrayDeque<>(offsets);
    }

    private static int nextOffset() {
        synchronized (IN_USE) {
            int offset = OFFSETS.remove();
            OFFSETS.add(offset);
            return offset;
        }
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
