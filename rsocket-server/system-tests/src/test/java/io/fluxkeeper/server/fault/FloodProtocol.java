package io.fluxkeeper.server.fault;

import java.io.DataInputStream;
import java.io.IOException;

/** Hand-written framing for one port, because no client library sends without reading. One instance per connection. */
interface FloodProtocol {
    /** The largest body of a request, less some room for fields. */
    int bytesMax();

    /**
     * Sends a handshake and opens a session, if the protocol has them.
     *
     * @return whether the peer accepted
     */
    boolean open(FloodConnection connection) throws IOException;

    byte[] frame(String kind, byte[] body);

    /** Reads up to the next response. @return whether it reports success */
    boolean readAccepted(DataInputStream in) throws IOException;
}
