package io.fluxkeeper.server.zookeeper.sasl;

import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/** A SASL mechanism that always requests another token, and throws on a token that it cannot parse. */
final class EndlessMechanism implements SaslMechanism {
    static final byte[] UNREADABLE = {1};

    @Override
    public SaslServer begin(CallbackHandler questions) {
        return new SaslServer() {
            @Override
            public String getMechanismName() {
                return "PATIENT";
            }

            @Override
            public byte[] evaluateResponse(byte[] response) {
                if (response.length == UNREADABLE.length) {
                    throw new ArrayIndexOutOfBoundsException(UNREADABLE.length);
                }
                return new byte[0];
            }

            @Override
            public boolean isComplete() {
                return false;
            }

            @Override
            public String getAuthorizationID() {
                throw new IllegalStateException();
            }

            @Override
            public byte[] unwrap(byte[] incoming, int offset, int length) {
                throw new IllegalStateException();
            }

            @Override
            public byte[] wrap(byte[] outgoing, int offset, int length) {
                throw new IllegalStateException();
            }

            @Override
            public Object getNegotiatedProperty(String name) {
                throw new IllegalStateException();
            }

            @Override
            public void dispose() {}
        };
    }

    @Override
    public char[] passwordOf(String user) {
        return null;
    }

    @Override
    public String aclNameOf(String proved) {
        return proved;
    }

    @Override
    public String describeFailure(SaslException refused) {
        return "no reason";
    }
}
