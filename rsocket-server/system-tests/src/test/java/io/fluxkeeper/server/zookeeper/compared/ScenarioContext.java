package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The context of one scenario run: the server, the participating clients, and their recorded results. */
final class ScenarioContext implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 30_000;

    private final int port;
    private final List<ScenarioClient> actors = new ArrayList<>();
    private final History history = new History();

    ScenarioContext(int port) {
        this.port = port;
    }

    History history() {
        return history;
    }

    /** Connects a client that lives until the scenario is over. */
    ScenarioClient client(String name) throws Exception {
        return client(name, "");
    }

    /** @param root the client's chroot */
    ScenarioClient client(String name, String root) throws Exception {
        return add(new ScenarioClient(name, port, root, TIMEOUT_MILLIS, null, null, history));
    }

    /** @param timeoutMillis the requested session timeout */
    ScenarioClient client(String name, int timeoutMillis) throws Exception {
        return add(new ScenarioClient(name, port, "", timeoutMillis, null, null, history));
    }

    /** Connects a client that takes over another client's session. */
    ScenarioClient heir(String name, ScenarioClient before) throws Exception {
        return add(new ScenarioClient(name, port, "", TIMEOUT_MILLIS, before, null, history));
    }

    /** Connects a client that tries to take over a session with the wrong password. */
    ScenarioClient thief(String name, ScenarioClient before) throws Exception {
        return add(new ScenarioClient(name, port, "", TIMEOUT_MILLIS, before, new byte[16], history));
    }

    private ScenarioClient add(ScenarioClient actor) throws Exception {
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
        for (ScenarioClient actor : actors) {
            actor.close();
        }
    }
}
