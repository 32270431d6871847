package io.fluxkeeper.server.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stranger or a typing error must not cost the past or the present. Each test needs a new ensemble. */
@Tag("slow")
class PastGuardsTest {
    private static final Duration SOON = SinglePeerEnsemble.SOON;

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
            assertThat(exits(1, "settings", change).err()).contains("NO_AUTH", "shorten the past");
        }
        exits(0, "settings", "undoMillis=1209600000", "undoBytesMax=1073741824", "sessionsMax=500");
        assertThat(exits(1, "settings", "undoBytesMax=0").err()).contains("NO_AUTH");

        assertThat(exits(0, "tree", "--data", "--at", then, "/a").out()).contains("old");
        exits(0, "--token-file=" + data.resolve("operator.token"), "settings", "undoMillis=0");
    }

    @Test
    void thePastIsNotErasedUnasked() {
        put("/a", "");
        assertThat(exits(2, "settings", "undoMillis=14").err()).contains("0.014s", "14d", "--yes");
        exits(2, "settings", "undoMillis=14m");
        exits(2, "settings", "undoBytesMax=1MiB");
        assertThat(exits(0, "settings").out())
                .containsPattern("undoMillis +604800000")
                .containsPattern("undoBytesMax +0 ");

        assertThat(exits(0, "settings", "undoMillis=14d").err()).isEmpty();
        assertThat(exits(1, "settings", "undoBytesMax=14").err())
                .contains("is 0, to follow the size of the tree, or 65536");
        assertThat(exits(0, "settings", "undoMillis=86400000").err()).contains("older than 24h");
        assertThat(exits(0, "settings", "--yes", "undoMillis=14m").out()).contains("840000");
    }

    @Test
    void statAndGetAclReadThePast() {
        put("/a", "old");
        exits(0, "setacl", "/a", "world:anyone:rwa");
        String then = "0x" + Long.toHexString(Zxid.parse(put("/b", "")).value());
        String acl = exits(0, "getacl", "/a").out();
        put("/a", "longer");
        exits(0, "setacl", "/a", "world:anyone:r");
        exits(0, "delete", "/a");

        assertThat(exits(0, "getacl", "--at", then, "/a").out()).isEqualTo(acl);
        assertThat(exits(0, "--json", "stat", "--at", then, "/a").out())
                .contains("\"dataLength\":3")
                .doesNotContain("numChildren");
        assertThat(exits(1, "stat", "--at", then, "/never").err()).contains("NO_NODE");
        exits(2, "stat", "--at", then, "--allow-stale", "/a");
    }

    @Test
    void aTimeOfDayIsNotTakenForAnEarlyZxid() {
        for (int i = 0; i < 150; i++) {
            put("/app/" + i, "");
        }

        assertThat(exits(2, "revert", "/app", "--to", "1:30", "--yes").err())
                .contains("1:30:00 for the time", "1:030 for the zxid");
        exits(0, "stat", "/app/149");

        exits(0, "delete", "/app/0");
        exits(0, "revert", "/app/0", "--to", "1:30", "--yes");
        exits(0, "revert", "/app", "--to", "1:030", "--yes");
        exits(1, "stat", "/app/149");
    }
}
