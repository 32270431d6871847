package io.fluxkeeper.server.zookeeper.sasl;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.server.config.SaslSettings;
import io.fluxkeeper.server.front.FairExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Evaluates SASL tokens on a dedicated thread, because evaluation is slow and may read files. */
public final class SaslService {
    private final SaslMechanism mechanism;
    private final FairExecutor executor =
            new FairExecutor("fluxkeeper-sasl", MemoryBudgets.ofThisJvm().authentication());

    private SaslService(SaslMechanism mechanism) {
        this.mechanism = mechanism;
    }

    /**
     * Reads the JAAS file and any keytab that it names.
     *
     * @throws ConfigException if the files are unreadable or invalid
     */
    public static SaslService of(SaslSettings settings) {
        return new SaslService(JaasSection.read(settings));
    }

    /** Like {@link #of}, but starts nothing. */
    public static void check(SaslSettings settings) {
        JaasSection.read(settings);
    }

    public SaslExchange begin(InetSocketAddress client) {
        return new SaslExchange(this, mechanism, client);
    }

    void execute(InetAddress client, int tokenBytes, Runnable work, Runnable rejected) {
        executor.execute(client, "", tokenBytes, work, rejected); // the user name is unknown until parsing
    }
}
