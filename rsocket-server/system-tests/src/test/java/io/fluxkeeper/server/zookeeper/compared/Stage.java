package io.fluxkeeper.server.zookeeper.compared;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The context of one scenario run: the server, the participating clients, and their recorded results. */
final class Stage implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(30);

    private static final int TIMEOUT_MILLIS = 30_000;

    private final int port;
    private final List<Actor> actors = new ArrayList<>();
    private final History history = new History();

    Stage(int port) {
        this.port = port;
    }

    History history() {
        return history;
    }

    /** Connects a client that lives until the scenario is over. */
    Actor client(String name) throws Exception {
        return client(name, "");
    }

    /** @param root the client's chroot */
    Actor client(String name, String root) throws Exception {
        return add(new Actor(name, port, root, TIMEOUT_MILLIS, null, null, history));
    }

    /** @param timeoutMillis the requested session timeout */
    Actor client(String name, int timeoutMillis) throws Exception {
        return add(new Actor(name, port, "", timeoutMillis, null, null, history));
    }

    /** Connects a client that takes over another client's session. */
    Actor heir(String name, Actor before) throws Exception {
        return add(new Actor(name, port, "", TIMEOUT_MILLIS, before, null, history));
    }

    /** Connects a client that tries to take over a session with the wrong password. */
    Actor thief(String name, Actor before) throws Exception {
        return add(new Actor(name, port, "", TIMEOUT_MILLIS, before, new byte[16], history));
    }

    private Actor add(Actor actor) throws Exception {
        actors.add(actor);
        actor.connect();
        return actor;
    }

    /**
     * Sends a four-letter word.
     *
     * @return the full response
     */
    String word(String word) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() throws Exception {
        for (Actor actor : actors) {
            actor.close();
        }
    }
}
