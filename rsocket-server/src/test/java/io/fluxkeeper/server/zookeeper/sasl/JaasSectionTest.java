package io.fluxkeeper.server.zookeeper.sasl;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.config.SaslSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that errors in a JAAS file are reported without revealing its contents. */
class JaasSectionTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '#',
            value = {
                "Client { any.Module required user_a=\"secret\"; }; | has no section Server",
                "Server { any.Module required; }; | as in user_anna=\"PASSWORD\"",
                "Server { any.Module required user_a=\"x\" \"secret\"; }; | see line 1",
                "Server { any.Module secret user_a=\"x\"; }; | is not a valid JAAS file",
                "Server { com.sun.security.auth.module.Krb5LoginModule required; }; | as in zookeeper/host1",
                "Server { com.sun.security.auth.module.Krb5LoginModule required principal=\"zookeeper/a@B\" "
                        + "keyTab=\"/none\"; }; | the keytab /none has no key for zookeeper/a@B",
            })
    void aWrongFileIsRefusedWithTheReason(String file, String reason) throws Exception {
        Path jaas = Files.writeString(directory.resolve("jaas.conf"), file);
        assertThatThrownBy(() -> JaasSection.read(new SaslSettings(jaas, false, false)))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("access.jaas: ")
                .hasMessageContaining(reason)
                .message()
                .doesNotContainIgnoringCase("secret");
    }

    @Test
    void aMissingFileIsRefused() {
        Path none = directory.resolve("none");
        assertThatThrownBy(() -> JaasSection.read(new SaslSettings(none, false, false)))
                .isInstanceOf(ConfigException.class)
                .hasMessage("access.jaas: " + none + " is not a readable file");
    }
}
