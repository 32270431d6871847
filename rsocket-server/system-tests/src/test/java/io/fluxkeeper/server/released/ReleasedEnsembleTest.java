package io.fluxkeeper.server.released;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.released.ReleasedData;
import io.fluxkeeper.core.released.StateText;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Starts two peers on a released version's data, and later all three. A client must see the same state, continue as it would have on that
 * version, and see everything again after a crash. Other clients must be able to complete the {@link Unfinished} work.
 */
@Tag("slow")
class ReleasedEnsembleTest {
    private static final String UNFINISHED = "unfinished ";
    private static final String SETTINGS = UNFINISHED + "settings ";

    /** A znode that is read-only for everyone. The first release's data has none. */
    private static final String GUARDED = "/config/acl";

    /** The credential with which {@code WriteData} reads everything. */
    private static final String OPERATOR = "root:secret";

    private static final String OPERATOR_IN_LISTS = "digest:root:J1scEM42CKaLPP5+ElgpgGsuONg=";

    private List<Integer> ports = List.of();
    private List<FluxkeeperServer> peers = List.of();

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.core.released.ReleasedData#all")
    void dataOfAReleasedVersionRemainsUsable(ReleasedData released, @TempDir Path directory) throws Exception {
        released.unpack(directory);
        ports = TestPorts.take(2 * ReleasedData.PEERS);
        try {
            start(released, directory, 2);
            FluxkeeperClient client = connect();
            List<String> found = tree(client);
            List<String> next = created(client, released);
            found.addAll(next);
            assertThat(found).isEqualTo(said(released, false));

            client.raw()
                    .set("/config/null", "written by this version".getBytes(UTF_8), 0, false)
                    .block(SOON);
            Zxid created = client.raw().exists("/config/null").block(SOON).czxid();
            assertThat(savedByTheConsole("/config/null", created.next())).isEqualTo(409);
            assertThat(savedByTheConsole("/config/null", created)).isEqualTo(200);
            client.raw().delete("/設定/naïve name with blanks", 0, false).block(SOON);
            List<String> written = tree(client);
            assertThat(written).hasSize(found.size() - 1);
            client.close().block(SOON);
            Flux.fromIterable(peers).flatMap(FluxkeeperServer::kill).blockLast(SOON);

            start(released, directory, ReleasedData.PEERS);
            FluxkeeperClient again = connect();
            assertThat(tree(again)).isEqualTo(written);
            assertThat(finished(released)).isEqualTo(said(released, true));
            assertThat(settings(again))
                    .containsAllEntriesOf(recordedSettings(released))
                    .containsEntry(SemanticsVersion.SETTING, "9")
                    .containsEntry("enforceAcls", "1");
            if (released.hasAccessControl()) {
                keepsItsUsersAclsAndQuotas(again);
            } else {
                goesOnWithAclsEnforced(again, released);
            }
            again.close().block(SOON);
        } finally {
            Flux.fromIterable(peers).flatMap(FluxkeeperServer::kill).blockLast(SOON);
            TestPorts.giveBack(ports);
        }
    }

    /**
     * Saves a znode as the console does.
     *
     * @return the HTTP status
     */
    private int savedByTheConsole(String path, Zxid czxid) throws IOException, InterruptedException {
        FluxkeeperServer peer = peers.get(0);
        String token = Files.readString(peer.dataDirectory().resolve("operator.token"));
        String page = "http://" + peer.adminAddress().orElseThrow() + "/znode?path=" + path + "&czxid=" + czxid;
        HttpRequest request = HttpRequest.newBuilder(URI.create(page))
                .header("Authorization", "Bearer " + token.strip())
                .PUT(HttpRequest.BodyPublishers.ofString("saved"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    /** An unauthenticated client can read and write as before, except where a stored ACL forbids it. */
    private void goesOnWithAclsEnforced(FluxkeeperClient operator, ReleasedData released) throws IOException {
        boolean guarded = released.ensemble().stream().anyMatch(line -> line.startsWith("znode " + GUARDED + " "));
        assertThat(refusedToStranger()).isEqualTo(guarded ? List.of(GUARDED) : List.of());
        FluxkeeperClient stranger = asStranger().withoutSession().connect().block(SOON);
        await().untilAsserted(() -> assertThat(tree(stranger)).isEqualTo(tree(operator)));
        stranger.close().block(SOON);
    }

    private void keepsItsUsersAclsAndQuotas(FluxkeeperClient operator) {
        assertThat(refusedToStranger()).containsExactly(GUARDED);
        assertThat(operator.raw().acl("/subjects").block(SOON).acl())
                .contains(new Acl(Acl.ALL, new Identity("x509", "CN=ann,O=Example")));
        FluxkeeperClient anna =
                asStranger().authenticate("user", "anna:secret").connect().block(SOON);
        try {
            anna.raw().set("/anna", null).block(SOON);
            assertThatThrownBy(() -> anna.raw().get("/subjects").block(SOON)).hasMessageContaining("NO_AUTH");
            assertThatThrownBy(() -> anna.raw().create("/limited/child", null).block(SOON))
                    .hasMessageContaining("QUOTA_EXCEEDED");
        } finally {
            anna.close().block(SOON);
        }
    }

    /** Sets each child of {@code /config}. */
    private List<String> refusedToStranger() {
        FluxkeeperClient stranger = asStranger().connect().block(SOON);
        List<String> paths = stranger.raw().children("/config").block(SOON).names().stream()
                .map(name -> "/config/" + name)
                .toList();
        assertThat(paths).isNotEmpty();
        List<String> refused = Flux.fromIterable(paths)
                .flatMapSequential(path -> stranger.raw()
                        .set(path, null)
                        .then(Mono.<String>empty())
                        .onErrorReturn(e -> e instanceof RefusedException r && r.code() == ErrorCode.NO_AUTH, path))
                .collectList()
                .block(SOON);
        stranger.close().block(SOON);
        return refused;
    }

    /** Starts the first peers and waits until they serve. */
    private void start(ReleasedData released, Path directory, int count) {
        StringBuilder ensemble = new StringBuilder();
        for (int id = 1; id <= ReleasedData.PEERS; id++) {
            ensemble.append(id == 1 ? "" : ",")
                    .append(id + "=127.0.0.1:" + ports.get(2 * id - 2) + ":" + ports.get(2 * id - 1));
        }
        peers = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            peers.add(FluxkeeperServer.builder()
                    .set(ConfigKey.ID, Integer.toString(id))
                    .set(ConfigKey.ENSEMBLE, ensemble.toString())
                    .set(ConfigKey.CONSENSUS, released.consensus().toString())
                    .set(ConfigKey.SUPER, OPERATOR_IN_LISTS)
                    .set(ConfigKey.ADMIN, "127.0.0.1:0")
                    .dataDirectory(directory.resolve("data-" + id))
                    .start()
                    .block(SOON));
        }
        peers.forEach(peer -> peer.ready().block(SOON));
    }

    private FluxkeeperClient connect() {
        FluxkeeperClient client = addressed().withoutSession().connect().block(SOON);
        client.raw().sync().block(SOON);
        return client;
    }

    private FluxkeeperClientBuilder addressed() {
        return asStranger().authenticate("digest", OPERATOR);
    }

    private FluxkeeperClientBuilder asStranger() {
        return FluxkeeperClient.builder()
                .addresses(peers.stream()
                        .map(peer -> peer.clientAddress().toString())
                        .toArray(String[]::new));
    }

    private static List<String> tree(FluxkeeperClient client) {
        return StateText.znodes(
                path -> client.raw().get(path).block(SOON),
                path -> client.raw().children(path).block(SOON));
    }

    /** Creates the sequential znodes that the released version created next, and reports them in the same format. */
    private static List<String> created(FluxkeeperClient client, ReleasedData released) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line : released.ensemble()) {
            if (line.startsWith("next ")) {
                String path = line.split(" ")[1];
                lines.add("next " + path + " "
                        + client.raw()
                                .create(path, null, CreateMode.PERSISTENT_SEQUENTIAL)
                                .block(SOON)
                                .path());
            }
        }
        return lines;
    }

    /** Returns the released version's recorded lines: either those about unfinished work, or all the others. */
    private static List<String> said(ReleasedData released, boolean unfinished) throws IOException {
        return released.ensemble().stream()
                .filter(line -> line.startsWith(UNFINISHED) == unfinished && !line.startsWith(SETTINGS))
                .toList();
    }

    /** The settings that the release showed, without those that the raise changes. */
    private static Map<String, String> recordedSettings(ReleasedData released) throws IOException {
        Map<String, String> settings = new TreeMap<>();
        released.ensemble().stream()
                .filter(line -> line.startsWith(SETTINGS))
                .flatMap(line -> Pattern.compile("(\\w+)=(\\d+)").matcher(line).results())
                .forEach(setting -> settings.put(setting.group(1), setting.group(2)));
        settings.remove(SemanticsVersion.SETTING);
        settings.replace("undoBytesMax", Integer.toString(128 << 20), "0");
        return settings;
    }

    private static Map<String, String> settings(FluxkeeperClient client) {
        return client.admin().settings().block(SOON).settings().stream()
                .collect(Collectors.toMap(setting -> setting.name(), setting -> Long.toString(setting.value())));
    }

    /** Completes the unfinished work, and reports the results in the released version's format. */
    private List<String> finished(ReleasedData released) throws IOException {
        FluxkeeperClient client = addressed().connect().block(SOON);
        List<String> lines = new ArrayList<>();
        for (String line : said(released, true)) {
            String what = line.split(" ")[1];
            lines.add(UNFINISHED + Unfinished.goOn(what, client));
        }
        client.close().block(SOON);
        return lines;
    }
}
