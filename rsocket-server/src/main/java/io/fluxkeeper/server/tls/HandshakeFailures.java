package io.fluxkeeper.server.tls;

import io.fluxkeeper.core.protocol.LogSanitizer;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Describes failed TLS handshakes for the log. */
public final class HandshakeFailures {
    private static final int CHARS_MAX = 300;

    private HandshakeFailures() {}

    /** Returns why either end refused the handshake; null for any other error, such as a timeout or disconnect. */
    public static @Nullable String reason(Throwable error) {
        Throwable refusal = error instanceof DecoderException ? error.getCause() : error;
        if (!(refusal instanceof SSLHandshakeException) || refusal instanceof SslHandshakeTimeoutException) {
            return null;
        }
        Throwable root = refusal;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String message = LogSanitizer.sanitize(String.valueOf(root.getMessage()), CHARS_MAX);
        if (root instanceof CertificateExpiredException) {
            return "the remote certificate has expired: " + message;
        } else if (root instanceof CertificateNotYetValidException) {
            return "the remote certificate is not valid yet: " + message;
        } else if (root instanceof CertPathBuilderException || root instanceof SignatureException) {
            return "the remote certificate is not issued by a trusted CA: " + message;
        } else if (message.matches(".*Empty.* certificate chain")) {
            return "the remote end presented no certificate from a trusted CA";
        } else if (message.matches(".*Received fatal alert: .*(certificate|unknown_ca).*")) {
            return "the remote end rejected this peer's certificate: " + message;
        }
        return message;
    }
}
