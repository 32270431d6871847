package io.fluxkeeper.link.tls;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/** Just enough DER to convert legacy private key formats to PKCS#8, the only format that Java reads. */
final class Der {
    private static final int INTEGER = 0x02;
    private static final int OCTETS = 0x04;
    private static final int SEQUENCE = 0x30;
    /** The tag of the curve parameters, which follow the key in a SEC 1 structure. */
    private static final int PARAMETERS = 0xa0;

    private static final byte[] VERSION_0 = {INTEGER, 1, 0};
    /** The encoded algorithm identifier rsaEncryption, with NULL parameters. */
    private static final byte[] RSA = {6, 9, 42, (byte) 134, 72, (byte) 134, (byte) 247, 13, 1, 1, 1, 5, 0};
    /** The encoded object identifier id-ecPublicKey. The curve parameters must follow it. */
    private static final byte[] ELLIPTIC = {6, 7, 42, (byte) 134, 72, (byte) 206, 61, 2, 1};

    private Der() {}

    /** Converts a PKCS#1 key ({@code BEGIN RSA PRIVATE KEY}) to PKCS#8. */
    static byte[] ofRsa(byte[] key) {
        return element(SEQUENCE, VERSION_0, element(SEQUENCE, RSA), element(OCTETS, key));
    }

    /** Converts a SEC 1 key ({@code BEGIN EC PRIVATE KEY}) to PKCS#8. The key must name its curve. */
    static byte[] ecToPkcs8(byte[] key) {
        int at = contentAt(key, 0);
        while (at < key.length && (key[at] & 0xff) != PARAMETERS) {
            at = contentAt(key, at) + lengthAt(key, at);
        }
        if (at >= key.length) {
            throw new IllegalArgumentException("the EC private key does not name its curve");
        }
        int curve = contentAt(key, at);
        byte[] parameters = Arrays.copyOfRange(key, curve, curve + lengthAt(key, at));
        return element(SEQUENCE, VERSION_0, element(SEQUENCE, ELLIPTIC, parameters), element(OCTETS, key));
    }

    private static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(tag);
        int length = content.size();
        if (length < 0x80) {
            all.write(length);
        } else {
            int bytes = length < 0x100 ? 1 : length < 0x10000 ? 2 : 3;
            all.write(0x80 | bytes);
            for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
                all.write(length >> shift);
            }
        }
        all.writeBytes(content.toByteArray());
        return all.toByteArray();
    }

    /** The offset of the content of the element that starts at {@code at}. */
    private static int contentAt(byte[] der, int at) {
        int first = der[at + 1] & 0xff;
        return at + 2 + (first < 0x80 ? 0 : first & 0x7f);
    }

    private static int lengthAt(byte[] der, int at) {
        int length = 0;
        int first = der[at + 1] & 0xff;
        if (first < 0x80) {
            return first;
        }
        for (int i = at + 2; i < contentAt(der, at); i++) {
            length = length << 8 | der[i] & 0xff;
        }
        return length;
    }
}
