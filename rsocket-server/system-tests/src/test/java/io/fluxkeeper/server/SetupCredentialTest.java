package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.config.ConfigKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.metadata.AuthMetadataCodec;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests authentication in the SETUP frame, as used by clients in other languages. */
@Tag("slow")
class SetupCredentialTest {
    private static final ByteBufAllocator ALLOCATOR = ByteBufAllocator.DEFAULT;

    @TempDir
    private Path data;

    private SinglePeerEnsemble peer;
    private String token;

    @BeforeEach
    void start() throws Exception {
        peer = new SinglePeerEnsemble(data, settings -> settings.set(ConfigKey.AUDIT, "on"));
        FluxkeeperClient operator = peer.operator();
        operator.admin().users().add("anna", "secret").block(SOON);
        token = operator.admin().users().addToken("anna", "backup").block(SOON);
    }

    @AfterEach
    void stop() throws InterruptedException {
        peer.close();
    }

    private static ByteBuf composite(WellKnownMimeType type, ByteBuf content) {
        CompositeByteBuf metadata = ALLOCATOR.compositeBuffer();
        CompositeMetadataCodec.encodeAndAddMetadata(metadata, ALLOCATOR, type, content);
        return metadata;
    }

    /** Sends the request immediately after the SETUP frame. */
    private String whoAmI(ByteBuf proof) {
        RSocket client = RSocketConnector.create()
                .metadataMimeType(WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString())
                .dataMimeType("application/json")
                .setupPayload(DefaultPayload.create(
                        Unpooled.EMPTY_BUFFER, composite(WellKnownMimeType.MESSAGE_RSOCKET_AUTHENTICATION, proof)))
                .connect(TcpClientTransport.create(
                        peer.server().clientAddress().host(),
                        peer.server().clientAddress().port()))
                .block(SOON);
        try {
            ByteBuf route = TaggingMetadataCodec.createTaggingContent(ALLOCATOR, List.of("whoami"));
            return client.requestResponse(DefaultPayload.create(
                            Unpooled.copiedBuffer("{}", StandardCharsets.UTF_8),
                            composite(WellKnownMimeType.MESSAGE_RSOCKET_ROUTING, route)))
                    .map(payload -> {
                        String text = payload.getDataUtf8();
                        payload.release();
                        return text;
                    })
                    .block(SOON);
        } finally {
            client.dispose();
        }
    }

    private static ByteBuf password(String user, String password) {
        return AuthMetadataCodec.encodeSimpleMetadata(ALLOCATOR, user.toCharArray(), password.toCharArray());
    }

    private static ByteBuf bearer(String text) {
        return AuthMetadataCodec.encodeBearerMetadata(ALLOCATOR, text.toCharArray());
    }

    @Test
    void setupCredentialAuthenticatesLaterRequests() {
        assertThat(whoAmI(password("anna", "secret"))).contains("\"scheme\":\"user\",\"id\":\"anna\"");
        assertThat(whoAmI(bearer("anna:" + token))).contains("\"scheme\":\"user\",\"id\":\"anna\"");
    }

    @Test
    void wrongCredentialRejectsTheSetupWithAReason() {
        for (ByteBuf wrong : List.of(password("anna", "wrong"), bearer("anna:wrong"), bearer("wrong"))) {
            assertThatThrownBy(() -> whoAmI(wrong)).hasStackTraceContaining("RejectedSetupException");
        }
    }

    @Test
    void auditLogRecordsWhoAttemptedToAuthenticate() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger audit = (Logger) LoggerFactory.getLogger("io.fluxkeeper.audit");
        audit.setLevel(Level.INFO);
        audit.addAppender(lines);
        try {
            assertThatThrownBy(() -> whoAmI(password("anna", "wrong"))).isNotNull();
            whoAmI(password("anna", "secret"));
            await().untilAsserted(() -> assertThat(List.copyOf(lines.list).toString())
                    .contains("operation=auth path=\"user\" result=NO_AUTH", "\"user:anna\"")
                    .contains("operation=auth path=\"user\" result=OK"));
        } finally {
            audit.detachAppender(lines);
        }
    }
}
