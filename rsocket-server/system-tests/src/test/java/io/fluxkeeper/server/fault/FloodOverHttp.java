package io.fluxkeeper.server.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;

/** Pipelined HTTP requests to the admin port. A body is {@code METHOD REST-OF-URI}, a line feed, and the content. */
record FloodOverHttp(String token) implements FloodProtocol {
    /** Prefix a body with this to send it without the operator token. */
    static final String ANONYMOUS = "anonymous ";

    @Override
    public int bytesMax() {
        return 1_000_000;
    }

    @Override
    public boolean open(FloodConnection connection) {
        return true;
    }

    @Override
    public byte[] frame(String kind, byte[] body) {
        String text = new String(body, UTF_8);
        boolean anonymous = text.startsWith(ANONYMOUS);
        String[] parts = text.substring(anonymous ? ANONYMOUS.length() : 0).split("[ \n]", 3);
        return (parts[0] + " " + kind + parts[1] + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer "
                        + (anonymous ? "name:" + "t".repeat(7_000) : token) + "\r\nContent-Length: " + parts[2].length()
                        + "\r\n\r\n" + parts[2])
                .getBytes(UTF_8);
    }

    @Override
    public boolean readAccepted(DataInputStream in) throws IOException {
        return readHead(in).startsWith("HTTP/1.1 2");
    }

    static String readHead(DataInputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        return head.toString();
    }
}
