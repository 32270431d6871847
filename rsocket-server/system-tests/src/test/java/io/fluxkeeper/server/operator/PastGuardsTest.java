package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stranger or a typing error must not cost the past or the present. Each test needs a new ensemble. */
@Tag("slow")
class PastGuardsTest {

    @TempDir
    private Path data;

    private SinglePeerEnsemble peer;
    private FluxkeeperClient client;
    private CommandLines cli;

    @BeforeEach
    void start() {
        peer = new SinglePeerEnsemble(data);
        client = peer.lastingClient();
        cli = new CommandLines(peer.server().clientAddress().toString());
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    private String put(String path, String text) {
        return client.at(path).put(text).block(SOON).mzxid().toString();
    }

    private Run exits(int code, String... words) {
        Run run = cli.run(words);
        assertThat(run.code()).as(run.err()).isEqualTo(code);
        return run;
    }

    @Test
    void withAclsOnlyAnOperatorShortensThePast() {
        String then = put("/a", "old");
        put("/a", "new");
        exits(0, "setacl", "/a", "world:anyone:r");

        for (String change : List.of("undoMillis=0", "undoMillis=86400000", "undoBytesMax=65536")) {
            assertThat(exits(1, "settings", "--yes", change).err()).contains("NO_AUTH", "shorten the past");
        }
        exits(0, "settings", "--yes", "undoMillis=1209600000", "undoBytesMax=1073741824", "sessionsMax=500");
        assertThat(exits(1, "settings", "--yes", "undoBytesMax=0").err()).contains("NO_AUTH");

        assertThat(exits(0, "tree", "--data", "--at", then, "/a").out()).contains("old");
        exits(0, "--token-file=" + data.resolve("operator.token"), "settings", "--yes", "undoMillis=0");
    }

    @Test
    void thePastIsNotErasedUnasked() {
        for (int i = 0; i < 3; i++) {
            put("/a", Integer.toString(i).repeat(100_000));
        }
        await().until(() -> client.raw().undoLimits().block(SOON).usage().ageMillis() > 14);
        assertThat(exits(2, "settings", "undoMillis=14").err()).contains("0.014s", "14d", "--yes");
        exits(2, "settings", "undoMillis=0s");
        exits(2, "settings", "undoBytesMax=64KiB");
        assertThat(exits(0, "settings").out())
                .containsPattern("undoMillis +604800000")
                .containsPattern("undoBytesMax +0 ");

        assertThat(exits(0, "settings", "undoMillis=14d").err()).isEmpty();
        assertThat(exits(1, "settings", "undoBytesMax=14").err())
                .contains("is 0, to follow the size of the tree, or 65536");
        assertThat(exits(2, "settings", "undoBytesMax=65536").err()).contains("does not fit into 65536 bytes");
        assertThat(exits(0, "settings", "--yes", "undoMillis=0s").out()).containsPattern("undoMillis +0 ");
    }

    @Test
    void aLimitThatErasesNothingNowNeedsNoConfirmation() {
        put("/a", "old");
        put("/a", "new");

        for (String change : List.of("undoBytesMax=1GiB", "undoBytesMax=1MiB", "undoBytesMax=0B", "undoMillis=14m")) {
            assertThat(exits(0, "settings", change).err()).isEmpty();
        }
    }

    @Test
    void statAndGetAclReadThePast() {
        put("/a", "old");
        exits(0, "setacl", "/a", "world:anyone:rwa");
        String then = "0x" + Long.toHexString(Zxid.parse(put("/b", "")).value());
        String acl = exits(0, "getacl", "/a").out();
        put("/a", "longer");
        exits(0, "setacl", "/a", "world:anyone:dr");
        exits(0, "delete", "/a");

        assertThat(exits(0, "getacl", "--at", then, "/a").out()).isEqualTo(acl);
        assertThat(exits(0, "--json", "stat", "--at", then, "/a").out())
                .contains("\"dataLength\":3")
                .doesNotContain("numChildren");
        assertThat(exits(1, "stat", "--at", then, "/never").err()).contains("NO_NODE");
        exits(2, "stat", "--at", then, "--allow-stale", "/a");
    }

    @Test
    void aYoungEnsembleTakesAnEarlyZxidForAZxid() {
        for (int i = 0; i < 150; i++) {
            put("/app/" + i, "");
        }
        // The ensemble's past must not include the zxid's time of day.
        String zxid = LocalTime.now(ZoneId.systemDefault()).getMinute() < 30 ? "1:45" : "1:15";

        assertThat(exits(0, "revert", "/app", "--to", zxid, "--yes").err()).contains("was read as a zxid");

        exits(1, "stat", "/app/149");
    }
}
