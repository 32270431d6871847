package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A script that is told of success must have the right data. */
@Tag("slow")
class ScriptsIT extends ShellScripts {
    private void put(String path, String text) {
        client.at(path).put(text).block(SOON);
    }

    private String get(String path) {
        return client.raw().get(path).block(SOON).text();
    }

    private void succeeds(String script) throws IOException {
        Result result = script("set -e -o pipefail\n" + script);
        assertThat(result.code()).as(result.output()).isZero();
    }

    @Test
    void aWatcherBehindTheChangeLogWritesTheCurrentData() throws Exception {
        put("/config", "old");
        Zxid from = client.lastSeen();
        put("/config", "new");
        // The change log keeps 128 MiB.
        Flux.range(0, 140)
                .concatMap(any -> client.at("/busy").put(new byte[1_000_000]))
                .blockLast();
        Result watch = script("fluxkeeper watch --data --count 3 --from " + from
                + " /config -- sh -c 'cat > app.conf; echo $FLUXKEEPER_TYPE $FLUXKEEPER_POSITION >> runs'");
        assertThat(file("app.conf")).as(watch.output()).isEqualTo("new");
        assertThat(file("runs")).matches("PRESENT \\d+:\\d+@\\w+\n");

        succeeds("fluxkeeper watch --data --subtree --markers --count 3 --from " + from
                + " /config -- sh -c 'echo $FLUXKEEPER_TYPE >> types'");
        assertThat(file("types")).isEqualTo("RESET\nPRESENT\nEXACT\n");
    }

    @Test
    void mirrorKeepsAFileEqualFromTheFirstValue() throws Exception {
        put("/config", "one");
        ChildProcess mirror = startScript("echo old > real; chmod 640 real; ln -s real app.conf;"
                + " exec fluxkeeper mirror /config app.conf -- sh -c 'echo loaded $(cat app.conf)'");
        mirror.awaitLine("loaded one"::equals);
        client.raw().delete("/config").block(SOON);
        mirror.awaitLine(line -> line.contains("left as it is"));
        assertThat(script("fluxkeeper mirror --once /config app.conf").code()).isOne();
        assertThat(file("real")).isEqualTo("one");
        put("/config", "two");
        mirror.awaitLine("loaded two"::equals);
        assertThat(file("real")).isEqualTo("two");
        assertThat(Files.getPosixFilePermissions(directory.resolve("real")))
                .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    }

    @Test
    void onATerminalCommandsAskOnlyIfSomethingWouldBeLostNow() throws Exception {
        client.at("/large").put(new byte[900_000]).block(SOON);
        succeeds("""
    on_terminal() { echo n | script -qec "fluxkeeper $1 --token-file $TOKEN" /dev/null; }
    on_terminal 'settings undoBytesMax=1048576'
    on_terminal 'delete -r /large'
    on_terminal 'settings undoBytesMax=65536' > asked || true
    """);
        assertThat(file("asked")).contains("[y/N]", "nothing was changed");
    }

    @Test
    void watchReportsAnOutage() throws Exception {
        Zxid from = client.lastSeen();
        put("/config", "one");
        ChildProcess watch = startScript("exec fluxkeeper watch --from " + from + " /config");
        watch.awaitLine(line -> line.contains("CREATED"));
        client.close().block(SOON);
        server.stop().block(SOON);
        await().until(() -> watch.output().contains("no peer can be reached"));
    }

    private String nextItem(String queue) {
        return client.raw()
                .create(CreateSpec.of(queue + "/item-").mode(CreateMode.PERSISTENT_SEQUENTIAL))
                .block(SOON)
                .path()
                .name();
    }

    @Test
    void copiesContinueTheSequence() throws Exception {
        put("/q", "");
        for (int i = 0; i < 8; i++) {
            String name = nextItem("/q");
            if (i < 3 || i > 5) {
                client.raw().delete("/q/" + name).block(SOON);
            }
        }
        succeeds("""
    fluxkeeper backup saved --admin $ADMIN --token-file $TOKEN
    fluxkeeper server extract saved /q > extracted
    fluxkeeper export /q > exported
    sed 's/,"sequence":8//' exported > older
    sed '1s/anyone:cdrwa/anyone:cdrw/' exported > no-admin
    { echo cp -r /q /copied; for f in extracted exported older no-admin; do echo import --into /$f $f; done; } | fluxkeeper shell
    """);
        assertThat(Stream.of("/copied", "/extracted", "/exported", "/no-admin").map(this::nextItem))
                .containsOnly("item-0000000008");
        assertThat(nextItem("/older")).isEqualTo("item-0000000006");
    }

    @Test
    void aBackupCanBePiped() throws Exception {
        put("/a", "kept");
        succeeds("""
    fluxkeeper backup - --admin $ADMIN --token-file $TOKEN | gzip > saved.gz
    (fluxkeeper server extract saved.gz /a 2>&1 || true) | grep gunzip
    gunzip saved.gz
    fluxkeeper server extract saved /a | grep kept
    """);
        assertThat(file("-")).isNull();
        assertThat(script("fluxkeeper backup - --admin $ADMIN --token-file $TOKEN > /dev/full")
                        .code())
                .isOne();
    }

    @Test
    void aFileWithClosedZnodesIsReadableOnlyByItsOwner() throws Exception {
        put("/open", "x");
        succeeds("""
    umask 022
    fluxkeeper create --acl ip:127.0.0.1:cdrwa /closed secret
    fluxkeeper export /open > open
    fluxkeeper export /closed > exported
    fluxkeeper backup - --admin $ADMIN --token-file $TOKEN > saved
    fluxkeeper server extract saved /closed > extracted
    test "$(stat -c %a open exported saved extracted | xargs)" = "644 600 600 600"
    """);
    }

    @Test
    void exportSaysWhatItLeavesOut() throws Exception {
        put("/app/secret", "x");
        put("/app/shared", "y");
        client.raw()
                .setAcl("/app/secret", AclFormat.parse("sasl:anna:cdrwa"), -1)
                .block(SOON);
        client.raw()
                .setAcl("/app/shared", AclFormat.parse("world:anyone:r,digest:anna:aGFzaA==:cdrwa"), -1)
                .block(SOON);
        Result partial = script("fluxkeeper export --partial / > partial");
        assertThat(partial.code()).isZero();
        assertThat(partial.output())
                .contains("/app/secret and everything below it is left out", "the ACL of /app/shared");
        assertThat(script("fluxkeeper export / > none").code()).isOne();
        assertThat(file("none")).isEmpty();
        succeeds("fluxkeeper export --strict --token-file $TOKEN / | grep /app/secret.*sasl:anna");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fluxkeeper shell < moves", "(echo set -euo pipefail; cat moves) | fluxkeeper shell"})
    void aShellScriptStopsAtTheFirstError(String command) throws Exception {
        put("/old", "precious");
        put("/new", "");
        write("moves", "cp -r /old /new\ndelete -r /old\n");
        assertThat(script(command).code()).isOne();
        assertThat(get("/old")).isEqualTo("precious");
    }

    @Test
    void theShellKeepsJsonOrRefusesIt() throws Exception {
        write("puts", """
    put /j {"a":1}
    put /spaced [{"a b": "it's \\"c\\""}, 2]
    put /escaped \\
                 {\\"a\\":1}
    put /j {"a":2,}
    """);
        Result shell = script("fluxkeeper shell < puts");
        assertThat(List.of(get("/j"), get("/escaped"))).containsOnly("{\"a\":1}");
        assertThat(get("/spaced")).isEqualTo("[{\"a b\": \"it's \\\"c\\\"\"}, 2]");
        assertThat(shell.code()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"LC_ALL=C", "LANG=xx_XX.UTF-8"})
    void aJobGetsItsArgumentsAndEnvironmentUnchanged(String locale) throws Exception {
        succeeds("export user=Jörg home=/srv " + locale + """

    job='echo "$0 $user $home ${LC_ALL-unset}"'
    sh -c "$job" März.csv > direct
    fluxkeeper lock /l -- sh -c "$job" März.csv > locked
    """);
        assertThat(file("locked")).startsWith("März.csv Jörg").isEqualTo(file("direct"));
    }

    @Test
    void undecodableArgumentsAreRefused() throws Exception {
        assertThat(script("fluxkeeper lock /l -- echo $'M\\xe4rz'").code()).isEqualTo(2);
        assertThat(script("fluxkeeper backup $'M\\xe4rz' --admin $ADMIN --token-file $TOKEN")
                        .code())
                .isEqualTo(2);
    }

    @Test
    void theLauncherIgnoresCdpath() throws Exception {
        succeeds("cd '" + home + "'; CDPATH=.:/usr bin/fluxkeeper --version");
    }

    @Test
    void aBackslashThatNoArgumentsFollowIsAValue() throws Exception {
        write("puts", "put /a \\\nput /b \\\n  status\nput /c \\\ntext\nput /d \\\n\nput /e \\\n");
        succeeds("fluxkeeper shell -e < puts");
        assertThat(Stream.of("/a", "/b", "/c", "/d", "/e").map(this::get))
                .containsExactly("\\", "status", "text", "\\", "\\");
    }
}
