package io.fluxkeeper.server.zookeeper.sasl;

import io.fluxkeeper.server.config.SaslSettings;
import io.fluxkeeper.server.front.FairExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Judges clients' proofs on a thread of its own, since that takes a while and may read files. */
public final class SaslService {
    /** Room for 10,000 clients with passwords, or a few thousand with Kerberos tickets. */
    private static final long WAITING_BYTES_MAX = 8 << 20;

    private final SaslMechanism mechanism;
    private final FairExecutor executor = new FairExecutor("fluxkeeper-sasl", WAITING_BYTES_MAX);

    private SaslService(SaslMechanism mechanism) {
        this.mechanism = mechanism;
    }

    /** Reads files. @throws ConfigException if there is something wrong with them */
    public static SaslService of(SaslSettings settings) {
        return new SaslService(JaasSection.read(settings));
    }

    public SaslExchange begin(InetSocketAddress client) {
        return new SaslExchange(this, mechanism, client);
    }

    void execute(InetAddress client, int tokenBytes, Runnable work, Runnable rejected) {
        executor.execute(client, "", tokenBytes, work, rejected); // the user's name is inside the token
    }
}
