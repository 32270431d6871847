package io.fluxkeeper.server.acceptance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each packaged way to start is closed, declared insecure, or refused. {@link HelmChartIT} does the same for the chart. */
@Tag("slow")
class PackagedStartsIT extends Installation {
    private static final String ALL_ADDRESSES = "client: 0.0.0.0:7400\nadmin: 0.0.0.0:7600\n";

    private PackagedPeer peer;

    @BeforeEach
    void choosePorts() {
        peer = new PackagedPeer(this);
    }

    @Test
    void theImageIsClosedByItsSecret() throws Exception {
        startImage().assertRefuses("secret | podman secret create", "FLUXKEEPER_CFG_INSECURE=all");
        peer.withSecret();
        startImage().assertClosed();
    }

    @Test
    void theImageIsOpenOnlyWhereItIsDeclaredInsecure() throws Exception {
        peer.variable("FLUXKEEPER_CFG_INSECURE", "admin");
        startImage().assertRefuses("fluxkeeper secret > secret", "--insecure clients,admin");
        peer.variable("FLUXKEEPER_CFG_INSECURE", "all");
        startImage().assertOpen();
    }

    @Test
    void theUnitIsClosedByTheSecretThatItsCommentsName() throws Exception {
        startUnit(ALL_ADDRESSES).assertRefuses("fluxkeeper secret > secret");
        peer.withSecret();
        startUnit(ALL_ADDRESSES + unit().replaceFirst("(?s).*\"(secret: \\S+)\".*", "$1"))
                .assertClosed();
    }

    @Test
    void theManifestIsClosedByItsSecret() throws Exception {
        peer.startPod(manifest()).assertRefuses("fluxkeeper secret > ");
        peer.withSecret().startPod(manifest()).assertClosed();
        peer.assertCertifiedFor("fluxkeeper.default.svc");
    }

    @Test
    void theManifestIsOpenedAsItsCommentSays() throws Exception {
        String declaration = manifest().replaceFirst("(?s).*# the first with (\\{.*?}).*", "$1");

        peer.startPod(manifest().replaceFirst("\\{name: FLUXKEEPER_CFG_SECRET.*}", declaration))
                .assertOpen();
    }

    private PackagedPeer startImage() throws IOException {
        Path bin = Files.createDirectories(directory.resolve("bin"));
        Path entrypoint = bin.resolve("container-entrypoint");
        if (Files.notExists(entrypoint)) {
            Files.createSymbolicLink(bin.resolve("fluxkeeper"), home.resolve("bin/fluxkeeper"));
            Files.writeString(entrypoint, peer.relocate(Files.readString(home.resolve("bin/container-entrypoint"))));
        }
        return peer.start("bash", entrypoint);
    }

    private PackagedPeer startUnit(String yaml) throws IOException {
        String command = unit().replaceFirst("(?s).*\nExecStart=([^\n]*).*", "$1");
        return peer.configure(yaml).start((Object[]) peer.relocate(command).split(" "));
    }

    private static String unit() throws IOException {
        return Files.readString(home.resolve("systemd/fluxkeeper.service"));
    }

    private static String manifest() throws IOException {
        return Files.readString(home.resolve("kubernetes/fluxkeeper.yaml"));
    }
}
