package io.fluxkeeper.link.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Reads certificates and private keys from PEM files. Like OpenSSL, it ignores text between the blocks. */
final class Pem {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    record Block(String kind, byte[] content) {}

    private Pem() {}

    /** Returns the certificates in file order; fails if there is none. */
    static List<X509Certificate> certificates(Path file) {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks(file)) {
            if (block.kind.endsWith("CERTIFICATE")) { // also TRUSTED CERTIFICATE and X509 CERTIFICATE
                certificates.add(certificate(file.toString(), block.content));
            }
        }
        if (certificates.isEmpty()) {
            throw new TlsFileException(file, "has no certificate in PEM format (BEGIN CERTIFICATE)", null);
        }
        return certificates;
    }

    static X509Certificate certificate(String file, byte[] content) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(content));
        } catch (CertificateException damaged) {
            throw new TlsFileException(file, "has a certificate that cannot be read: " + damaged.getMessage(), damaged);
        }
    }

    /** Returns the file's first private key, which may be in PKCS#8, PKCS#1 or SEC 1 format. */
    static PrivateKey privateKey(Path file, Password password) {
        for (Block block : blocks(file)) {
            switch (block.kind) {
                case "PRIVATE KEY" -> {
                    return key(file.toString(), block.content);
                }
                case "RSA PRIVATE KEY" -> {
                    return key(file.toString(), Der.ofRsa(block.content));
                }
                case "EC PRIVATE KEY" -> {
                    return key(file.toString(), ecToPkcs8(file, block.content));
                }
                case "ENCRYPTED PRIVATE KEY" -> {
                    return key(file.toString(), decrypt(file, block.content, password.read()));
                }
                default -> {} // skip other PEM blocks, such as certificates
            }
        }
        throw new TlsFileException(file, "has no private key in PEM format (BEGIN PRIVATE KEY)", null);
    }

    private static byte[] decrypt(Path file, byte[] content, char[] password) {
        try {
            EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(content);
            String algorithm = info.getAlgName();
            Cipher cipher = Cipher.getInstance(algorithm);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password)),
                    info.getAlgParameters());
            return info.getKeySpec(cipher).getEncoded();
        } catch (IOException | GeneralSecurityException failure) {
            throw new TlsFileException(
                    file,
                    "is encrypted and cannot be decrypted. Either " + TlsFileException.WRONG_PASSWORD + ", or the"
                            + " cipher is not supported; set the password, or decrypt the key with openssl pkey",
                    failure);
        }
    }

    private static byte[] ecToPkcs8(Path file, byte[] content) {
        try {
            return Der.ecToPkcs8(content);
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException damaged) {
            throw new TlsFileException(file, "has a private key that cannot be read: " + damaged.getMessage(), damaged);
        }
    }

    /**
     * Parses a PKCS#8 key by trying each key algorithm in turn. {@code KeyFactory} must be told the algorithm and does
     * not detect it from the data.
     */
    static PrivateKey key(String file, byte[] pkcs8) {
        GeneralSecurityException first = null;
        for (String algorithm : List.of("RSA", "EC", "EdDSA", "RSASSA-PSS")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (GeneralSecurityException wrongAlgorithm) {
                first = first == null ? wrongAlgorithm : first;
            }
        }
        throw new TlsFileException(
                file, "has a private key that cannot be read; it must be an RSA, EC or EdDSA key", first);
    }

    private static List<Block> blocks(Path file) {
        return blocks(file.toString(), text(file));
    }

    static List<Block> blocks(String file, String text) {
        List<Block> blocks = new ArrayList<>();
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            String body = block.group(2);
            if (body.contains("Proc-Type: 4,ENCRYPTED")) {
                blocks.add(new Block("ENCRYPTED PRIVATE KEY", new byte[0]));
                continue;
            }
            try {
                blocks.add(new Block(block.group(1), Base64.getMimeDecoder().decode(body)));
            } catch (IllegalArgumentException notBase64) {
                throw new TlsFileException(file, "is damaged: " + notBase64.getMessage(), notBase64);
            }
        }
        return blocks;
    }

    /**
     * Reads the file as text. A file that starts with a UTF-16 byte order mark is decoded as UTF-16, because some
     * Windows editors save files that way.
     */
    static String text(Path file) {
        byte[] bytes = TlsFiles.read(file);
        boolean wide = bytes.length > 1
                && ((bytes[0] & 0xff) == 0xff && (bytes[1] & 0xff) == 0xfe
                        || (bytes[0] & 0xff) == 0xfe && (bytes[1] & 0xff) == 0xff);
        return new String(bytes, wide ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1);
    }
}
