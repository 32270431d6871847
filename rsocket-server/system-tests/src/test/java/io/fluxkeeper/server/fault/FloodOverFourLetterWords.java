package io.fluxkeeper.server.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;

/** ZooKeeper's four-letter words; the peer answers one and closes. */
final class FloodOverFourLetterWords implements FloodProtocol {
    @Override
    public int bytesMax() {
        return 60_000;
    }

    @Override
    public boolean open(FloodConnection connection) {
        return true;
    }

    @Override
    public byte[] frame(String kind, byte[] body) {
        return (kind + new String(body, UTF_8)).getBytes(UTF_8);
    }

    @Override
    public boolean readAccepted(DataInputStream in) throws IOException {
        return !new String(in.readAllBytes(), UTF_8).contains("is not executed");
    }
}
