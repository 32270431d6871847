package io.fluxkeeper.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.loop.Mailbox;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests from which addresses users may authenticate over an unencrypted connection. */
class AuthenticatorTest {
    private final List<ReplicaInput> asked = new ArrayList<>();
    private final List<ServerReply.Refused> refused = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, false, false, true",
        "::1, false, false, true",
        "10.0.0.9, false, false, false",
        "2001:db8::1, false, false, false",
        "10.0.0.9, true, false, true",
        "10.0.0.9, false, true, true"
    })
    void plaintextPasswordsAreAcceptedOnlyFromLocalhostUnlessConfigured(
            String address, boolean plain, boolean encrypted, boolean accepted) throws Exception {
        Authenticator proofs = new Authenticator(new Asked(), new FrontPort(), plain);

        proofs.authenticate(
                new Client(address, encrypted), "anna:secret".getBytes(StandardCharsets.UTF_8), refused::add);

        boolean reads = asked.stream()
                .anyMatch(input -> input instanceof ReplicaInput.Requested requested
                        && requested.request() instanceof ClientRequest.GetData get
                        && get.stamp().linearizable());
        assertThat(reads).isEqualTo(accepted);
        if (!accepted) {
            assertThat(refused.get(0).code()).isEqualTo(ErrorCode.NO_AUTH);
            assertThat(refused.get(0).message()).contains("access.plain");
        }
    }

    private final class Asked implements Mailbox {
        @Override
        public void internal(ReplicaInput input) {
            asked.add(input);
        }

        @Override
        public boolean live(ReplicaInput input) {
            return true;
        }

        @Override
        public void log(Iterable<? extends ReplicaInput> inputs, Runnable handled) {}

        @Override
        public boolean client(ReplicaInput input) {
            return asked.add(input);
        }
    }

    private static final class Client implements FrontConnection {
        private final InetSocketAddress address;
        private final EmbeddedChannel channel;

        Client(String host, boolean encrypted) throws NoSuchAlgorithmException {
            address = new InetSocketAddress(host, 1);
            channel = new EmbeddedChannel() {
                @Override
                protected SocketAddress remoteAddress0() {
                    return address;
                }
            };
            if (encrypted) {
                channel.pipeline()
                        .addLast(new SslHandler(SSLContext.getDefault().createSSLEngine()));
            }
        }

        @Override
        public long number() {
            return 1;
        }

        @Override
        public Channel channel() {
            return channel;
        }

        @Override
        public String protocol() {
            return "test";
        }

        @Override
        public long sinceMillis() {
            return 0;
        }

        @Override
        public Identities identities() {
            return new Identities(address.getAddress(), Operators.NONE);
        }

        @Override
        public Outbox outbox() {
            throw new IllegalStateException("nothing is answered");
        }

        @Override
        public void close(String reason) {}
    }
}
