package io.fluxkeeper.server.zookeeper.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.config.SaslSettings;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests SASL exchanges that do not authenticate the client. */
class SaslExchangeTest {
    private static final InetSocketAddress CLIENT = new InetSocketAddress("127.0.0.1", 1);

    private SaslService service;
    private SaslExchange exchange;

    @BeforeEach
    void begin(@TempDir Path directory) throws Exception {
        Path jaas = Files.writeString(
                directory.resolve("jaas.conf"), "Server { any.Module required user_anna=\"secret\"; };");
        service = SaslService.of(new SaslSettings(jaas, false, false));
        exchange = service.begin(CLIENT);
    }

    private SaslExchange patient() {
        return new SaslExchange(service, new EndlessMechanism(), CLIENT);
    }

    @Test
    void tokenSizeIsLimited() {
        assertThat(patient().step(new byte[SaslExchange.TOKEN_BYTES_MAX]).refused())
                .isFalse();
        assertThat(patient().step(new byte[SaslExchange.TOKEN_BYTES_MAX + 1])).isEqualTo(SaslStep.REFUSED);
    }

    @Test
    void tokenCountIsLimited() {
        SaslExchange endless = patient();
        for (int i = 0; i < SaslExchange.TOKENS_MAX; i++) {
            assertThat(endless.step(new byte[0]).refused()).isFalse();
        }
        assertThat(endless.step(new byte[0])).isEqualTo(SaslStep.REFUSED);
    }

    @Test
    void tokenThatCrashesTheMechanismIsRejected() {
        assertThat(patient().step(EndlessMechanism.UNREADABLE)).isEqualTo(SaslStep.REFUSED);
    }

    @Test
    void exchangeCannotContinueAfterRejection() {
        assertThat(exchange.step(new byte[0]).answer()).isNotEmpty();
        assertThat(exchange.step(new byte[] {1})).isEqualTo(SaslStep.REFUSED);
        assertThat(exchange.step(new byte[0])).isEqualTo(SaslStep.REFUSED);
    }

    @Test
    void rubbishIsRefused() {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            SaslExchange next = service.begin(CLIENT);
            next.step(new byte[0]);
            byte[] token = new byte[random.nextInt(200)];
            random.nextBytes(token);
            assertThat(next.step(token)).isEqualTo(SaslStep.REFUSED);
        }
    }

    /** Without a password the JDK would fail immediately, and the timing would reveal whether the user exists. */
    @Test
    void anUnknownUserIsCheckedLikeAKnownOne() {
        DigestUsers users = new DigestUsers(Map.of("anna", "secret"));

        assertThat(users.passwordOf("nobody")).isNotEmpty();
        assertThat(users.aclNameOf("nobody")).isNull();
    }
}
