package io.fluxkeeper.server.client;

import io.netty.buffer.ByteBuf;
import io.rsocket.ConnectionSetupPayload;
import io.rsocket.metadata.AuthMetadataCodec;
import io.rsocket.metadata.CompositeMetadata;
import io.rsocket.metadata.WellKnownAuthType;
import io.rsocket.metadata.WellKnownMimeType;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Extracts a client's credential from its SETUP, using RSocket's authentication extension. */
final class SetupCredential {
    private static final String AUTHENTICATION = WellKnownMimeType.MESSAGE_RSOCKET_AUTHENTICATION.getString();

    private SetupCredential() {}

    /** Returns {@code NAME:PASSWORD} or {@code NAME:TOKEN}, or null if the SETUP has no readable credential. */
    static byte @Nullable [] parse(ConnectionSetupPayload setup) {
        if (!setup.hasMetadata()) {
            return null;
        }
        try {
            for (CompositeMetadata.Entry entry : new CompositeMetadata(setup.sliceMetadata(), false)) {
                if (AUTHENTICATION.equals(entry.getMimeType())) {
                    return decode(entry.getContent().slice());
                }
            }
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException malformed) {
            return null; // other SETUP metadata is ignored, even if it is malformed
        }
        return null;
    }

    private static byte @Nullable [] decode(ByteBuf content) {
        if (!AuthMetadataCodec.isWellKnownAuthType(content)) {
            return null;
        }
        WellKnownAuthType type = AuthMetadataCodec.readWellKnownAuthType(content);
        if (type == WellKnownAuthType.SIMPLE) {
            String user = AuthMetadataCodec.readUsername(content).toString(StandardCharsets.UTF_8);
            String password = AuthMetadataCodec.readPassword(content).toString(StandardCharsets.UTF_8);
            return (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        }
        return type == WellKnownAuthType.BEARER
                ? AuthMetadataCodec.readPayload(content)
                        .toString(StandardCharsets.UTF_8)
                        .getBytes(StandardCharsets.UTF_8)
                : null;
    }
}
