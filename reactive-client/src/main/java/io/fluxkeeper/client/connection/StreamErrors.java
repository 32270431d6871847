package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.link.tls.PinnedLogin;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.rsocket.RSocketErrorException;
import io.rsocket.exceptions.CustomRSocketException;
import io.rsocket.exceptions.SetupException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Classifies stream errors as error responses from the peer or as connection failures. */
public final class StreamErrors {
    private static final int APPLICATION_CODE_MIN = ErrorCode.NO_NODE.wireCode();

    /** Matches the error that a client gets if it connects to the peer-to-peer port instead of the client port. */
    private static final Pattern PEERS_PORT = Pattern.compile("wanted \\d+ bytes, \\d+ are left.*");

    /** Starts the answer of a peer that waits to take over from ZooKeeper. That answer is a status, not an error. */
    public static final String STANDBY = "on standby: ";

    /** Occurs in a peer's answer to a plaintext client. */
    private static final String TLS_REQUIRED = "requires TLS";

    private StreamErrors() {}

    /** Decodes the peer's error response; null if the error is not an API error. */
    static ServerReply.@Nullable Refused refusal(Throwable error) {
        if (error instanceof CustomRSocketException custom
                && Integer.compareUnsigned(custom.errorCode(), APPLICATION_CODE_MIN) >= 0) {
            String json = custom.getMessage();
            return ApiCodec.readError(json == null ? "" : json);
        }
        return null;
    }

    /** Describes the error for users, without class names or generated addresses. */
    public static String describe(Throwable error) {
        String message = error.getMessage();
        Throwable other = otherCa(error);
        if (other != null) {
            return String.valueOf(other.getMessage());
        } else if (error instanceof ConnectException) {
            return "connection refused";
        } else if (error instanceof UnknownHostException) {
            return "unknown host " + message;
        } else if (error instanceof ClosedChannelException) {
            return "the connection was closed";
        } else if (error instanceof SetupException
                && PEERS_PORT.matcher(String.valueOf(message)).matches()) {
            return "this is the peer port; connect to the client port instead";
        } else if (error instanceof SetupException) {
            return message != null && message.startsWith(STANDBY)
                    ? message
                    : "the peer rejected the connection: " + message;
        } else if (error instanceof NotSslRecordException || error.getCause() instanceof NotSslRecordException) {
            return "the peer does not use TLS on this port";
        } else if (error.getCause() instanceof SSLException refused) {
            String why = String.valueOf(refused.getMessage());
            return why.contains("certificate")
                    ? "the peer requires a trusted client certificate: " + why
                    : "TLS failed: " + why;
        } else if (isUntrustedCertificate(error)) {
            return "the peer's certificate is not trusted, has expired or does not match the host name: " + message;
        } else if (error instanceof DecoderException) {
            return "the server speaks another protocol; check that this is the client port";
        }
        return message == null ? error.getClass().getSimpleName() : message;
    }

    /** Whether the failure is permanent, so that retrying this address cannot succeed. */
    public static boolean isPermanent(Throwable error) {
        return error instanceof SetupException
                || error instanceof DecoderException
                || isUntrustedCertificate(error)
                || otherCa(error) != null;
    }

    /** Whether the peer has ended the handshake or the setup because the client has no token or secret for it. */
    public static boolean needsLogin(Throwable error) {
        return otherCa(error) != null
                || error instanceof SetupException
                        && String.valueOf(error.getMessage()).contains(TLS_REQUIRED);
    }

    private static @Nullable Throwable otherCa(@Nullable Throwable error) {
        return error == null || error instanceof PinnedLogin.OtherCaException ? error : otherCa(error.getCause());
    }

    private static boolean isUntrustedCertificate(Throwable error) {
        return error instanceof SSLHandshakeException && error.getCause() instanceof CertificateException;
    }

    /**
     * Whether the error is an RSocket ERROR frame that carries no API error. Such a frame means that the server has
     * failed or speaks a different protocol.
     */
    static boolean isViolation(Throwable error) {
        return error instanceof RSocketErrorException;
    }
}
