package io.fluxkeeper.spring.actuate;

import io.fluxkeeper.spring.ConnectionMonitor;
import io.fluxkeeper.spring.config.PropertiesRebinder;
import io.fluxkeeper.spring.leader.Leadership;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.TimeUnit;

/**
 * Registers the meters for the connection, leadership and configuration. The timer for client calls is not registered
 * here: Micrometer derives it from the observations that the client records.
 */
record ClientMetrics(ConnectionMonitor connection, Leadership leadership, PropertiesRebinder rebinder)
        implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("fluxkeeper.client.connected", () -> connection.isConnected() ? 1 : 0)
                .description("1 while the client is connected to a peer")
                .register(registry);
        TimeGauge.builder(
                        "fluxkeeper.client.lease", () -> connection.leaseLeft().toMillis(), TimeUnit.MILLISECONDS)
                .description("Time for which the session is still guaranteed to be alive without another heartbeat")
                .register(registry);
        FunctionCounter.builder("fluxkeeper.client.disconnections", connection, ConnectionMonitor::disconnections)
                .description("Disconnections from peers")
                .register(registry);
        FunctionCounter.builder("fluxkeeper.client.expirations", connection, ConnectionMonitor::expirations)
                .description("Sessions that have expired")
                .register(registry);
        Gauge.builder("fluxkeeper.client.config.invalid", rebinder::invalidCount)
                .description("Number of configuration imports and LiveProperties that keep their previous value"
                        + " because the new one is invalid")
                .register(registry);
        leadership
                .offices()
                .subscribe(election -> Gauge.builder(
                                "fluxkeeper.client.leader",
                                () -> leadership.officesLed().contains(election) ? 1 : 0)
                        .tag("office", election)
                        .description("1 while this instance is the leader of the election named by the 'office' tag")
                        .register(registry));
    }
}
