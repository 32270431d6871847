package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.server.tls.TestCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The admin port behind nginx with its default proxy settings. */
@Tag("slow")
class ReverseProxyIT extends Installation {
    @SuppressWarnings("InlineFormatString") // too long for the test
    private static final String NGINX = """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
              access_log off;
              client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
              server {
                listen 127.0.0.1:%1$d ssl;
                ssl_certificate %2$s;
                ssl_certificate_key %2$s;
                location /http/ { proxy_pass http://127.0.0.1:%3$d/; }
                location /https/ { proxy_pass https://127.0.0.1:%3$d/; proxy_ssl_protocols TLSv1.3; }
              }
            }
            """;

    @Test
    void eachChangeArrivesThroughTls() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        Path certificate = certificates.of("peer");
        Path ca = certificates.ca();
        LaunchedPeer peer = peer().set("tls.certificate", certificate)
                .set("tls.ca", ca)
                .set("tls.clients", "both")
                .start();
        String authorization = "Authorization: Bearer "
                + Files.readString(peer.data.resolve("operator.token")).strip();
        int port = port();
        Path configuration =
                Files.writeString(directory.resolve("nginx.conf"), NGINX.formatted(port, certificate, peer.adminPort));
        ChildProcess nginx =
                start(directory.resolve("nginx.log"), "nginx", "-e", "stderr", "-p", directory, "-c", configuration);
        await().untilAsserted(() ->
                assertThat(directory.resolve("nginx.pid")).as(nginx.output()).exists());

        for (String upstream : List.of("http", "https")) {
            String url = "https://127.0.0.1:" + port + "/" + upstream + "/changes?path=/";
            ChildProcess events = start(
                    directory.resolve(upstream),
                    "curl",
                    "-sSN",
                    "--noproxy",
                    "*",
                    "--cacert",
                    ca,
                    "-H",
                    authorization,
                    url);
            await().untilAsserted(
                            () -> assertThat(events.output()).as(nginx.output()).contains("BEGIN"));

            peer.api().create("/" + upstream, 0);

            await().untilAsserted(() -> assertThat(events.output()).contains("CREATED", "/" + upstream));
        }
    }
}
