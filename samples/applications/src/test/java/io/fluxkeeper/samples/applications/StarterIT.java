package io.fluxkeeper.samples.applications;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests applications that use the published starter, against a TLS peer started by the distribution's launcher. */
@Tag("slow")
class StarterIT {
    private static final String ALIAS = "peer";
    private static final String PASSWORD = "changeit";

    private static Path certificate;
    private static Process peer;
    private static String address;

    @BeforeAll
    static void startPeer(@TempDir Path directory) throws Exception {
        run("tar", "-xzf", archive().toString(), "--strip-components=1", "-C", directory.toString());
        certificate = selfSignedCertificate(directory);
        Files.writeString(directory.resolve("peer.yaml"), """
                client: 127.0.0.1:0
                tls: {clients: required, certificate: peer.pem, ca: peer.pem}
                """);
        Path output = directory.resolve("output");
        ProcessBuilder launcher = new ProcessBuilder(
                        directory.resolve("bin/fluxkeeper").toString(), "server", "--config", "peer.yaml")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        launcher.environment().put("FLUXKEEPER_SERVER_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
        launcher.environment().put("FLUXKEEPER_CACHE", "off");
        peer = launcher.start();
        await().untilAsserted(() -> assertThat(output).content().contains("clients at "));
        address = Files.readString(output).replaceAll("(?s).*clients at ([0-9.:]+).*", "$1");
    }

    @AfterAll
    static void stopPeer() throws InterruptedException {
        if (peer != null) {
            peer.destroyForcibly().waitFor();
        }
    }

    @Test
    void worksWithSpringBoot3() throws Exception {
        checkLibrariesAndHostNames("starter-boot-3");
    }

    @Test
    @Tag("long")
    void worksWithSpringBoot4() throws Exception {
        checkLibrariesAndHostNames("starter-boot-4");
        assertThat(ApplicationsIT.nettyOf("starter-boot-4")).containsOnly("4.2");
    }

    @Test
    @Tag("long")
    void worksWithGradle() throws Exception {
        GradleBuild.runOnce();
        checkLibrariesAndHostNames("gradle-starter-boot-3");
    }

    /** The application's own libraries work, and host names are verified. */
    private static void checkLibrariesAndHostNames(String name) throws Exception {
        List<String> arguments = List.of(
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--fluxkeeper.addresses=" + address,
                "--fluxkeeper.tls.ca=" + certificate,
                "--fluxkeeper.tls.certificate=" + certificate,
                "--fluxkeeper.tls.key=" + certificate);
        try (RunningApplication application = RunningApplication.start(name, arguments)) {
            assertThat(application.await(line -> line.startsWith("WebClient: "), SOON))
                    .contains("CN=peer,O=Example");
            assertThat(application.await(line -> line.startsWith("HTTPS: "), SOON))
                    .endsWith("secure");
            assertThat(application.await(line -> line.startsWith("RSocket: "), SOON))
                    .endsWith("echo");
            assertThat(application.await(line -> line.startsWith("another host name: "), SOON))
                    .contains("refused", "other.example");
        }
    }

    private static Path archive() throws IOException {
        try (Stream<Path> built = Files.list(Path.of("../../rsocket-server/target"))) {
            return built.filter(file -> file.getFileName().toString().matches("fluxkeeper-[0-9].*\\.tar\\.gz"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** A PEM file with a certificate for 127.0.0.1 and its key. */
    private static Path selfSignedCertificate(Path directory) throws Exception {
        Path store = directory.resolve("peer.p12");
        run(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                ALIAS,
                "-dname",
                "CN=peer,O=Example",
                "-keyalg",
                "EC",
                "-ext",
                "san=ip:127.0.0.1",
                "-storepass",
                PASSWORD,
                "-keystore",
                store.toString());
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        return Files.writeString(
                directory.resolve("peer.pem"),
                pem("CERTIFICATE", keys.getCertificate(ALIAS).getEncoded())
                        + pem(
                                "PRIVATE KEY",
                                keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded()));
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        byte[] output = process.getInputStream().readAllBytes();
        assertThat(process.waitFor()).as(new String(output, UTF_8)).isZero();
    }
}
