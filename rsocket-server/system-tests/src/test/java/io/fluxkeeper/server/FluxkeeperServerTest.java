package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.config.ConfigKey;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class FluxkeeperServerTest {

    private final FakeComponents parts = new FakeComponents();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void listensOnceItIsOpenAndServesOnceItLeads() {
        FluxkeeperServer server = start();

        assertThat(parts.story).containsExactly("open", "peers", "clients");
        assertThat(server.clientAddress()).hasToString("127.0.0.1:7401");
        server.ready().block(SOON);
        assertThat(server.status().role()).isEqualTo(Role.LEADING);
        assertThat(server.status().epoch()).isEqualTo(3);
        assertThat(registry.get("fluxkeeper.role").gauge().value()).isEqualTo(2);
        assertThat(registry.get("fluxkeeper.zxid.counter").gauge().value()).isEqualTo(2);
        assertThat(registry.get("fluxkeeper.mailbox.waiting")
                        .tag("lane", "clients")
                        .gauge())
                .isNotNull();

        server.stop().block(SOON);
    }

    @Test
    void reportsIncompatibleLibraries() {
        var start = FluxkeeperServer.builder()
                .parts(() -> {
                    throw new NoClassDefFoundError("org/h2/mvstore/FileStore");
                })
                .start();

        assertThatThrownBy(() -> start.block(SOON))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("incompatible library versions")
                .hasMessageContaining("org/h2/mvstore/FileStore");
    }

    @Test
    void stopsInTheOppositeOrderAfterTheReplicaIsReadyToStop() {
        FluxkeeperServer server = start();
        parts.story.clear();

        server.stop().block(SOON);

        assertThat(parts.story).containsExactly("shut down", "clients closed", "peers closed", "journal true, unlock");
        assertThat(parts.journal.calls).endsWith("close");
        assertThat(parts.store.calls).endsWith("close state-0");
        server.terminated().block(SOON);
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void stopsAtItsTimeoutWhenTheReplicaIsNeverReadyToStop() {
        parts.staysReady = true;
        FluxkeeperServer server = FluxkeeperServer.builder()
                .parts(() -> parts)
                .set(ConfigKey.SHUTDOWN_TIMEOUT, "50ms")
                .start()
                .block(SOON);

        server.stop().block(SOON);

        assertThat(parts.story).contains("clients closed", "journal true, unlock");
    }

    @Test
    void stopIsIdempotent() {
        FluxkeeperServer server = start();

        server.stop().block(SOON);
        server.stop().block(SOON);
        server.kill().block(SOON);

        assertThat(parts.story.stream().filter("clients closed"::equals)).hasSize(1);
    }

    @Test
    void killDoesNotNotifyTheReplica() {
        FluxkeeperServer server = start();
        parts.story.clear();

        server.kill().block(SOON);

        assertThat(parts.story).containsExactly("clients closed", "peers closed", "journal true, unlock");
    }

    @Test
    void stopsAsAWholeWhenItsJournalFails() {
        parts.journal.fails = true;
        FluxkeeperServer server = start();
        parts.mailbox.internal(new ReplicaInput.Demanded(1, 1)); // the fake replica persists a batch

        assertThatThrownBy(() -> server.terminated().block(SOON))
                .isInstanceOf(PeerFailedException.class)
                .hasMessage("fluxkeeper-journal failed: Input/output error");
        assertThat(parts.story).endsWith("clients closed", "peers closed", "journal true, unlock");
    }

    @Test
    void stopsAsAWholeWhenItsReplicaFails() {
        FluxkeeperServer server = start();
        parts.mailbox.internal(new ReplicaInput.Cancelled(1));

        assertThatThrownBy(() -> server.terminated().block(SOON))
                .isInstanceOf(PeerFailedException.class)
                .hasMessage("fluxkeeper-replica failed: gap in history");
        assertThat(parts.journal.calls).endsWith("close");
    }

    @Test
    void closesWhatIsOpenWhenItCannotListen() {
        parts.clientsFailure = new StartException("cannot listen", new IllegalStateException());

        assertThatThrownBy(this::start).isInstanceOf(StartException.class).hasMessage("cannot listen");

        assertThat(parts.story).containsExactly("open", "peers", "peers closed", "journal true, unlock");
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void temporaryDataDirectoryIsDeletedOnStop() {
        FluxkeeperServer server = start();
        Path directory = server.dataDirectory();
        assertThat(directory).isDirectory();

        server.stop().block(SOON);

        await().until(() -> !Files.exists(directory));
    }

    @Test
    void eachSubscriptionStartsANewServer() {
        var start = FluxkeeperServer.builder().parts(FakeComponents::new).start();
        FluxkeeperServer first = start.block(SOON);
        FluxkeeperServer second = start.block(SOON);

        assertThat(first.dataDirectory()).isNotEqualTo(second.dataDirectory());
        first.kill().then(second.kill()).block(SOON);
    }

    private FluxkeeperServer start() {
        return FluxkeeperServer.builder()
                .parts(() -> parts)
                .meterRegistry(registry)
                .start()
                .block(SOON);
    }
}
