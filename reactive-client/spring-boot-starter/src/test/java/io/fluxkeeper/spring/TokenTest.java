package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.UserAccounts;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests an application whose ensemble has a secret. */
class TokenTest {
    @Test
    void aTokenFromTheEnvironmentServesTheClientAndTheImports(@TempDir Path directory) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), Certificates.newSecret());
        FluxkeeperServer peer = FluxkeeperServer.builder()
                .dataDirectory(directory.resolve("data"))
                .set(ConfigKey.SECRET, secret.toString())
                .start()
                .block(SOON);
        try {
            String address = peer.clientAddress().toString();
            String token = prepare(address, secret);
            Path file = Files.writeString(directory.resolve("token"), token);

            for (Map<String, Object> variables : List.<Map<String, Object>>of(
                    Map.of("FLUXKEEPER_TOKEN", token), Map.of("FLUXKEEPER_TOKEN_FILE", file.toString()))) {
                try (ConfigurableApplicationContext application = start(address, variables)) {
                    assertThat(application.getEnvironment().getProperty("greeting"))
                            .isEqualTo("Ahoy");
                    assertThat(application
                                    .getBean(FluxkeeperClient.class)
                                    .whoAmI()
                                    .block(SOON))
                            .anyMatch(who -> who.id().equals("shop"));
                }
            }
        } finally {
            peer.stop().block(SOON);
        }
    }

    private static String prepare(String address, Path secret) {
        FluxkeeperClient operator = FluxkeeperClient.builder()
                .addresses(address)
                .secretFile(secret)
                .requestTimeout(SOON)
                .start();
        try {
            UserAccounts users = operator.admin().users();
            return operator.raw()
                    .create("/shop", null)
                    .then(operator.raw().create("/shop/greeting", "Ahoy".getBytes(UTF_8)))
                    .then(users.add("shop", null))
                    .then(users.addToken("shop", "web"))
                    .block(SOON);
        } finally {
            operator.close().block(SOON);
        }
    }

    private static ConfigurableApplicationContext start(String address, Map<String, Object> variables) {
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        return new SpringApplicationBuilder(Stage.Starter.class)
                .environment(environment)
                .properties("spring.main.web-application-type=none", "fluxkeeper.addresses=" + address)
                .run("--spring.config.import=fluxkeeper:/shop", "--fluxkeeper.config.timeout=" + SOON);
    }
}
