package io.fluxkeeper.link.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemTest {
    /** The offset of the PKCS#1 key inside the PKCS#8 encoding of a 2,048-bit RSA key. */
    private static final int PKCS_1_AT = 26;

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void name() {
        file = directory.resolve("some.pem");
    }

    private static String pem(String kind, byte[] der) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + kind
                + "-----\n";
    }

    private static PrivateKey rsa() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2_048);
        return generator.generateKeyPair().getPrivate();
    }

    @Test
    void allKeyFormatsParseToTheSameKey() throws Exception {
        PrivateKey key = rsa();
        byte[] pkcs8 = key.getEncoded();

        Files.writeString(file, pem("PRIVATE KEY", pkcs8));
        assertThat(Pem.privateKey(file, Password.NONE)).isEqualTo(key);

        Files.writeString(file, pem("RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, PKCS_1_AT, pkcs8.length)));
        assertThat(Pem.privateKey(file, Password.NONE)).isEqualTo(key);
    }

    /** The format of {@code openssl pkcs8 -topk8}: PBES2 with AES. */
    @Test
    void encryptedKeyIsReadWithItsPassword() throws Exception {
        PrivateKey key = rsa();
        String algorithm = "PBEWithHmacSHA256AndAES_256";
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec("secret".toCharArray())));
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("PBES2");
        parameters.init(cipher.getParameters().getEncoded());
        Files.writeString(
                file,
                pem(
                        "ENCRYPTED PRIVATE KEY",
                        new EncryptedPrivateKeyInfo(parameters, cipher.doFinal(key.getEncoded())).getEncoded()));

        assertThat(Pem.privateKey(file, Password.parse("secret"))).isEqualTo(key);
        assertThatThrownBy(() -> Pem.privateKey(file, Password.parse("other")))
                .hasMessageContaining("password is missing or wrong");
    }

    /** The format of {@code openssl ecparam -genkey}: a separate block with the curve precedes the key. */
    @Test
    void anEllipticKeyNamesItsCurve() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        ECPrivateKey key = (ECPrivateKey) generator.generateKeyPair().getPrivate();
        byte[] curve = HexFormat.of().parseHex("06082a8648ce3d030107");
        ByteArrayOutputStream sec1 = new ByteArrayOutputStream();
        sec1.writeBytes(HexFormat.of().parseHex("30310201010420"));
        byte[] number = key.getS().toByteArray(); // signed, and not padded with leading zeros
        for (int i = number.length - 32; i < number.length; i++) {
            sec1.write(i < 0 ? 0 : number[i]);
        }
        sec1.writeBytes(HexFormat.of().parseHex("a00a"));
        sec1.writeBytes(curve);

        Files.writeString(file, pem("EC PARAMETERS", curve) + pem("EC PRIVATE KEY", sec1.toByteArray()));

        assertThat(((ECPrivateKey) Pem.privateKey(file, Password.NONE)).getS()).isEqualTo(key.getS());
    }

    @Test
    void toleratesByteOrderMarksCrlfUtf16AndIndentation() throws Exception {
        PrivateKey key = rsa();
        String text = "what openssl says before\n" + pem("PRIVATE KEY", key.getEncoded());

        Files.writeString(file, "\ufeff" + text.replaceAll("\r?\n", "\r\n"));
        assertThat(Pem.privateKey(file, Password.NONE)).isEqualTo(key);
        Files.writeString(file, text, StandardCharsets.UTF_16);
        assertThat(Pem.privateKey(file, Password.NONE)).isEqualTo(key);
        Files.writeString(file, text.replace("\n", "\n  ").strip());
        assertThat(Pem.privateKey(file, Password.NONE)).isEqualTo(key);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-----BEGIN ENCRYPTED PRIVATE KEY-----\nMTIz\n-----END ENCRYPTED PRIVATE KEY----- | is encrypted",
                "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nMTIz\n-----END RSA PRIVATE KEY----- | is encrypted",
                "-----BEGIN PRIVATE KEY-----\nMTIz\n-----END PRIVATE KEY----- | has a private key that cannot be read",
                "-----BEGIN EC PRIVATE KEY-----\nMTIz\n-----END EC PRIVATE KEY----- | has a private key that cannot be read",
                "-----BEGIN CERTIFICATE-----\nMTIz\n-----END CERTIFICATE----- | has no private key in PEM format",
                " | has no private key in PEM format",
            })
    void parseErrorNamesTheFile(String textAndReason) throws Exception {
        String[] parts = textAndReason.split("\\|", 2);
        Files.writeString(file, parts[0]);

        assertThatThrownBy(() -> Pem.privateKey(file, Password.NONE))
                .isInstanceOf(TlsFileException.class)
                .hasMessageStartingWith(file + parts[1].stripTrailing());
        assertThatThrownBy(() -> Pem.certificates(file)).hasMessageStartingWith(file + " has ");
        assertThatThrownBy(() -> Pem.certificates(directory.resolve("none")))
                .hasMessage(directory.resolve("none") + " does not exist");
    }
}
