package io.fluxkeeper.client;

import io.fluxkeeper.core.leak.LeakCheck;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Finds the clients that a test class leaves open. They would keep dialling ports that later tests get. */
public final class ClientLeaks extends LeakCheck<FluxkeeperClient> implements BeforeEachCallback, AfterEachCallback {
    private static final String NO_TEST = "the setup of the class or of a test";

    /** The open clients, each with the test that opened it. */
    private static final Map<FluxkeeperClient, String> OPEN = new ConcurrentHashMap<>();

    private static volatile String running = NO_TEST;

    static {
        FluxkeeperClientBuilder.onOpened = client -> {
            OPEN.put(client, running);
            client.closing().subscribe(null, null, () -> OPEN.remove(client));
        };
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        running = context.getRequiredTestMethod().getName();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        running = NO_TEST;
    }

    @Override
    protected Set<FluxkeeperClient> open() {
        return OPEN.keySet();
    }

    @Override
    protected String describe(FluxkeeperClient client) {
        return "a FluxkeeperClient from " + OPEN.get(client);
    }

    @Override
    protected void close(FluxkeeperClient client) {
        client.close().subscribe();
    }
}
