package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.Secret;
import io.fluxkeeper.link.tls.Secret.Authority;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/**
 * Issues a secret's CA and the peers' certificates. This is the only class that uses Bouncy Castle, and only for the
 * encoding: keys and signatures come from the JDK.
 */
public final class Certificates {
    /** The certificates are valid at any time, so that neither a wrong clock nor a long run can break an ensemble. */
    private static final Instant NOT_BEFORE = Instant.EPOCH;

    /** RFC 5280, 4.1.2.5, defines this time as "no expiry". */
    private static final Instant NOT_AFTER = Instant.parse("9999-12-31T23:59:59Z");

    private static final int SERIAL_BITS = 127;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Certificates() {}

    private record Party(X500Principal name, PublicKey key) {
        static Party of(Authority authority) {
            return new Party(
                    authority.certificate().getSubjectX500Principal(),
                    authority.certificate().getPublicKey());
        }
    }

    /** Returns the text of a new secret. */
    public static String newSecret() {
        return pem(List.of(newAuthority()));
    }

    public static Authority newAuthority() {
        KeyPair keys = newKeys();
        // Each CA has another name, because clients look up an issuer by its name.
        String name = Secret.CA_NAME + HexFormat.of().toHexDigits(RANDOM.nextLong());
        Party ca = new Party(new X500Principal(name), keys.getPublic());
        return new Authority(issue(ca, List.of(), ca, keys.getPrivate()), keys.getPrivate());
    }

    /** Returns the text of a secret with these CAs. */
    public static String pem(List<Authority> authorities) {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            for (Authority each : authorities) {
                writer.writeObject(
                        new PemObject("CERTIFICATE", each.certificate().getEncoded()));
                writer.writeObject(new PemObject("PRIVATE KEY", each.key().getEncoded()));
            }
        } catch (IOException | GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
        return text.toString();
    }

    /**
     * Makes a new key and a certificate for it. Each retiring CA certifies the current one, so that the chain is
     * accepted by those who know either CA.
     */
    static TlsMaterial ofPeer(Secret secret, String name, Collection<String> hosts) {
        List<Authority> authorities = secret.authorities();
        Party current = Party.of(authorities.getFirst());
        KeyPair keys = newKeys();
        Party peer = new Party(new X500Principal("CN=" + name), keys.getPublic());
        List<X509Certificate> chain = new ArrayList<>();
        chain.add(issue(peer, hosts, current, authorities.getFirst().key()));
        for (Authority retiring : authorities.subList(1, authorities.size())) {
            chain.add(issue(current, List.of(), Party.of(retiring), retiring.key()));
        }
        List<X509Certificate> trusted =
                authorities.stream().map(Authority::certificate).toList();
        chain.addAll(trusted);
        return new TlsMaterial(keys.getPrivate(), List.copyOf(chain), trusted);
    }

    /** @param hosts the subject's hosts; empty if the subject is a CA */
    private static X509Certificate issue(Party subject, Collection<String> hosts, Party issuer, PrivateKey issuerKey) {
        boolean isCa = hosts.isEmpty();
        try {
            JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
            X509v3CertificateBuilder certificate = new JcaX509v3CertificateBuilder(
                            issuer.name(),
                            new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
                            Date.from(NOT_BEFORE),
                            Date.from(NOT_AFTER),
                            subject.name(),
                            subject.key())
                    .addExtension(Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(subject.key()))
                    .addExtension(
                            Extension.authorityKeyIdentifier, false, ids.createAuthorityKeyIdentifier(issuer.key()))
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(isCa))
                    .addExtension(
                            Extension.keyUsage,
                            true,
                            new KeyUsage(isCa ? KeyUsage.keyCertSign : KeyUsage.digitalSignature));
            if (!isCa) {
                KeyPurposeId[] usages = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
                GeneralName[] names =
                        hosts.stream().map(Certificates::nameOf).distinct().toArray(GeneralName[]::new);
                certificate
                        .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(usages))
                        .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
            }
            return new JcaX509CertificateConverter()
                    .getCertificate(certificate.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuerKey)));
        } catch (IOException | GeneralSecurityException | OperatorCreationException failure) {
            throw new IllegalArgumentException("cannot issue a certificate: " + failure.getMessage(), failure);
        }
    }

    private static GeneralName nameOf(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? new GeneralName(GeneralName.dNSName, host.replaceFirst("\\.$", ""))
                : new GeneralName(GeneralName.iPAddress, new DEROctetString(address));
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this JVM does not support the curve P-256", missing);
        }
    }
}
