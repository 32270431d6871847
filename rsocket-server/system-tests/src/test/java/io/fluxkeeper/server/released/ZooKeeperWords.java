package io.fluxkeeper.server.released;

import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists a fresh peer's responses to ZooKeeper's four-letter words, one line per item that a program may rely on. Values
 * that vary between runs are replaced by {@code VALUE}.
 *
 * <p>{@code write-programs} in the resources runs {@link #main} with the classes of a released version.
 */
final class ZooKeeperWords {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final List<String> WORDS = List.of("ruok", "srvr", "stat", "mntr", "conf", "isro", "cons", "envi");

    private ZooKeeperWords() {}

    /** Prints the lines. */
    public static void main(String[] args) throws IOException {
        lines().forEach(System.out::println);
        System.exit(0); // the event loops would keep the JVM alive
    }

    static List<String> lines() throws IOException {
        FluxkeeperServer server = FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        try {
            server.ready().block(SOON);
            HostPort address = server.zooKeeperAddress().orElseThrow();
            List<String> lines = new ArrayList<>();
            for (String word : WORDS) {
                answer(word, address)
                        .lines()
                        .filter(line -> !line.isBlank())
                        .forEach(line -> lines.add(word + " " + withoutWhatDiffers(word, line)));
            }
            return lines;
        } finally {
            server.stop().block(SOON);
        }
    }

    private static String answer(String word, HostPort address) throws IOException {
        try (Socket socket = new Socket(address.host(), address.port())) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Configuration values are not masked, because ZooKeeper's clients rely on some of them. */
    private static String withoutWhatDiffers(String word, String line) {
        return word.equals("conf")
                ? line.replaceAll("^(clientPort|dataDir|dataLogDir)=.*", "$1=VALUE")
                : line.replaceAll("(?<=version[:=\t]).*", "VALUE").replaceAll("\\b\\d[\\w.:/-]*", "VALUE");
    }
}
