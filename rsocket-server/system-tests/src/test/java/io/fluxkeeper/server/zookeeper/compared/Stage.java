package io.fluxkeeper.server.zookeeper.compared;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A server that a scenario is played on, the clients that take part, and what they are told. */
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

    /** @param root below which it sees the tree */
    Actor client(String name, String root) throws Exception {
        return add(new Actor(name, port, root, TIMEOUT_MILLIS, null, null, history));
    }

    /** @param timeoutMillis that it wishes for its session */
    Actor client(String name, int timeoutMillis) throws Exception {
        return add(new Actor(name, port, "", timeoutMillis, null, null, history));
    }

    /** One that takes over the session of another client. */
    Actor heir(String name, Actor before) throws Exception {
        return add(new Actor(name, port, "", TIMEOUT_MILLIS, before, null, history));
    }

    /** One that tries to, and does not know the password. */
    Actor thief(String name, Actor before) throws Exception {
        return add(new Actor(name, port, "", TIMEOUT_MILLIS, before, new byte[16], history));
    }

    private Actor add(Actor actor) throws Exception {
        actors.add(actor);
        actor.connect();
        return actor;
    }

    /** Sends a four-letter word. @return all that comes back */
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
