package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Queries the mode of servers, such as leader or follower, on their ZooKeeper port. */
final class ServerModes {
    private static final int ANSWER_MILLIS_MAX = 5_000;
    private static final long POLL_MILLIS = 100;

    private static final String LEADER = "Mode: leader";

    private ServerModes() {}

    /** Waits until a server reports that it is the leader, and returns its index in {@code addresses}. */
    static int awaitLeader(List<String> addresses, Duration timeout) throws IOException, InterruptedException {
        return await(addresses, LEADER, timeout);
    }

    static boolean isLeader(String address) {
        return answerOf(address).contains(LEADER);
    }

    static void awaitServing(List<String> addresses, Duration timeout) throws IOException, InterruptedException {
        for (String address : addresses) {
            await(List.of(address), "Mode: ", timeout);
        }
    }

    private static int await(List<String> addresses, String expected, Duration timeout)
            throws IOException, InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        String last = "";
        while (System.nanoTime() < end) {
            for (int i = 0; i < addresses.size(); i++) {
                last = answerOf(addresses.get(i));
                if (last.contains(expected)) {
                    return i;
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new IOException("none of " + addresses + " reported '" + expected + "' within " + timeout.toSeconds()
                + " s; the last answer was: " + last);
    }

    private static String answerOf(String address) {
        String[] parts = address.split(":");
        try (Socket socket = new Socket(parts[0], Integer.parseInt(parts[1]))) {
            socket.setSoTimeout(ANSWER_MILLIS_MAX);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notYet) {
            return notYet.toString();
        }
    }
}
