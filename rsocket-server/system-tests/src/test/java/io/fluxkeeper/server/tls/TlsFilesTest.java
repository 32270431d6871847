package io.fluxkeeper.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.link.tls.CertificateCheck;
import io.fluxkeeper.link.tls.Password;
import io.fluxkeeper.link.tls.ReloadingTlsContexts;
import io.fluxkeeper.link.tls.TlsFiles;
import io.fluxkeeper.link.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TlsFilesTest {
    private static final String SECRET = "secret";

    @TempDir
    static Path directory;

    private static TestCertificates certificates;
    private static Path leaf;
    private static Path future;

    @BeforeAll
    static void issue() throws Exception {
        certificates = new TestCertificates(directory);
        certificates.of("intermediate", "-ext", "bc:c");
        leaf = certificates.issuedBy("intermediate", "leaf");
        future = certificates.of("future", "-startdate", "+2d");
    }

    private static TlsMaterial load(Path file, String password) {
        return new TlsFiles(file, file, null, Password.parse(password), Password.NONE).load();
    }

    private static List<String> blocks(Path pem) throws IOException {
        return new ArrayList<>(List.of(Files.readString(pem).split("(?=-----BEGIN)")));
    }

    @Test
    void chainIsOrderedWithoutDuplicatesOrUnrelatedCertificates() throws Exception {
        List<String> blocks = blocks(leaf);
        blocks.addAll(blocks(future).subList(0, 2));
        for (int seed = 0; seed < 10; seed++) {
            Collections.shuffle(blocks, new Random(seed));

            assertThat(load(Files.write(directory.resolve("shuffled.pem"), blocks), null)
                            .chain())
                    .extracting(each -> each.getSubjectX500Principal().getName())
                    .containsExactly("CN=leaf", "CN=intermediate", "CN=ca");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12"})
    void keyStoreGivesItsValidKeyOrAReason(String type) throws Exception {
        Path store = certificates.export(type, SECRET, true, "future", "leaf");
        Path cut = Files.write(directory.resolve("cut"), Arrays.copyOf(Files.readAllBytes(store), 200));

        assertThat(load(store, SECRET)).isEqualTo(load(leaf, null));
        assertThatThrownBy(() -> load(store, "wrong")).hasMessageContaining("password is missing or wrong");
        assertThatThrownBy(() -> load(store, null)).hasMessageContaining("password is missing or wrong");
        assertThatThrownBy(() -> load(cut, SECRET)).hasMessageContaining("is damaged");
        assertThatThrownBy(() -> load(certificates.export(type, SECRET, false, "ca"), SECRET))
                .hasMessageContaining("has no private key");
        assertThatThrownBy(() -> load(certificates.export(type, SECRET, true, "ca", "leaf"), SECRET))
                .hasMessageContaining("[ca, leaf]");
    }

    @Test
    void keyStoreAsTrustStoreDoesNotTrustTheIssuers() throws Exception {
        Path store = certificates.export("JKS", SECRET, true, "leaf");

        assertThat(new TlsFiles(null, null, store).load().authorities())
                .containsExactly(load(leaf, null).chain().get(0));
    }

    @Test
    void replacementIsUsedOnlyOnceItPassesTheChecks() throws Exception {
        Path own = Files.copy(leaf, directory.resolve("own.pem"));
        AtomicBoolean due = new AtomicBoolean();
        CertificateCheck current = material -> due.get() ? null : CertificateCheck.CURRENT.problem(material);
        ReloadingTlsContexts tls = new ReloadingTlsContexts(
                new TlsFiles(own, own, certificates.ca()), List.of(current, CertificateCheck.TRUSTED));
        TlsMaterial before = tls.material();
        List<String> withoutIntermediate = blocks(leaf);
        withoutIntermediate.remove(1);

        for (List<String> content : List.of(List.of(""), withoutIntermediate, blocks(future))) {
            Files.write(own, content);
            tls.reloadIfChanged();
            assertThat(tls.material()).isSameAs(before);
        }

        due.set(true);
        tls.reloadIfChanged();
        assertThat(tls.material()).hasToString("the certificate of CN=future");
    }
}
