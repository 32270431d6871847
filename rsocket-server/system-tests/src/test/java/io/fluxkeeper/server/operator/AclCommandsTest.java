package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The commands neither open what is closed, nor lock its owner out. */
@Tag("slow")
class AclCommandsTest {
    /** A digest without a user of that name. */
    private static final String DORA = "--auth=dora:secret ";

    private static final String OTHER_HASH = "Wap/fLaD11BLJBT+7fkDcVxaT7c=";
    private static final String OPEN = "world:anyone:cdrwa";

    @TempDir
    private static Path directory;

    private static SinglePeerEnsemble peer;
    private static FluxkeeperClient admin;
    private static CommandLines cli;
    private static String operator;

    @BeforeAll
    static void start() throws IOException {
        peer = new SinglePeerEnsemble(directory.resolve("data"));
        cli = new CommandLines(peer.server().clientAddress().toString());
        operator = "--token-file=" + directory.resolve("data/operator.token") + " ";
        admin = peer.operator();
        admin.admin().users().add("bert", null).block(SOON);
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    private static String ok(String command) {
        return ok(command, "");
    }

    private static String ok(String command, String input) {
        CommandLines.Run run = cli.withInput(input, command.split(" "));
        assertThat(run.code()).as("%s: %s", command, run.err()).isZero();
        return run.out();
    }

    private static String refused(String command) {
        return refused(command, "");
    }

    private static String refused(String command, String input) {
        CommandLines.Run run = cli.withInput(input, command.split(" "));
        assertThat(run.code()).as("%s: %s", command, run.err()).isOne();
        return run.err();
    }

    private static String acl(String path) {
        return String.join(",", ok(operator + "getacl " + path).lines().toList());
    }

    private static void assertAbsent(String path) {
        assertThat(admin.raw().exists(path).block(SOON)).as(path).isNull();
    }

    @Test
    void setaclMakesTheUserChooseIfDescendantsWouldStayMoreOpen() {
        ok(DORA + "create -p --acl auth::cdrwa /team/db/password");
        ok(DORA + "setacl /team/db/password " + OPEN);
        ok(DORA + "setacl /team " + OPEN);

        assertThat(refused(DORA + "setacl /team auth::cdrwa"))
                .contains("/team/db/password would stay more open", "-R", "--only");
        assertThat(acl("/team")).isEqualTo(OPEN);

        ok(DORA + "setacl --only /team auth::cdrwa");
        assertThat(acl("/team/db/password")).isEqualTo(OPEN);
        ok(DORA + "setacl -R /team auth::cdrwa");
        ok(DORA + "setacl /team auth::cdrwa,user:bert:r");
    }

    @Test
    void aCopyOfThePastIsAsClosedAsItsSourceHasBecome() {
        ok("create -p /past/deleted x");
        long then = admin.raw()
                .create("/past/kept", new byte[1])
                .block(SOON)
                .stat()
                .czxid()
                .value();
        ok(DORA + "setacl -R /past auth::cdrwa");
        ok(DORA + "delete /past/deleted");
        String at = "--at 0x" + Long.toHexString(then);

        ok(DORA + "cp -r " + at + " /past /past-copy");

        assertThat(List.of(acl("/past-copy/kept"), acl("/past-copy/deleted"))).containsOnly(acl("/past"));
        assertThat(ok(DORA + "export " + at + " /past")).hasLineCount(3).doesNotContain("anyone");
    }

    @Test
    void setaclMakesTheUserChooseIfItCannotSeeTheDescendants() {
        ok("create -p /unlisted/child");
        ok(operator + "setacl --only /unlisted world:anyone:a");

        assertThat(refused("setacl /unlisted user:bert:cdrwa")).contains("you may not see all ACLs", "--only");
    }

    @Test
    void authLogsInAsTheUserOfThatNameWhoKeepsTheZnodesOfTheDigest() {
        ok("--auth=anna:secret create --acl auth::cdrwa /early 1");
        ok("--auth=anna:older create --acl auth::cdrwa /earlier 2");
        admin.admin().users().add("anna", "secret").block(SOON);
        ok("create /anna");

        assertThat(refused("--auth=anna:secrte setacl /anna auth::cdrwa"))
                .contains("wrong user name, password or token", "digest:NAME:PASSWORD");
        assertThat(acl("/anna")).isEqualTo(OPEN);

        ok("--auth=anna:secret setacl /anna auth::cdrwa");
        assertThat(acl("/anna")).isEqualTo("user:anna:cdrwa");
        assertThat(ok("--auth=anna:secret get /early")).startsWith("1");
        assertThat(ok("--auth=digest:anna:older get /earlier")).startsWith("2");
    }

    @Test
    void anAclMustNotNameAMissingUser() {
        ok("create /typo");

        for (String command : List.of(
                "setacl /typo user:brt:cdrwa",
                operator + "setacl -R /typo user:bert:r,user:brt:cdrwa",
                "create -s --acl user:brt:cdrwa /typo/",
                "multi {'operations':[{'op':'setAcl','path':'/typo','acl':[{'permissions':1,'identity':{'scheme':'user','id':'brt'}}]}]}"
                        .replace('\'', '"'))) {
            assertThat(refused(command)).contains("there is no user brt");
        }
        assertThat(acl("/typo")).isEqualTo(OPEN);
        ok("setacl /typo user:bert:cdrwa");
    }

    @Test
    void aClientThatCannotSetAnAclLearnsNothingAboutUsers(@TempDir Path data) throws IOException {
        try (SinglePeerEnsemble closed = new SinglePeerEnsemble(data)) {
            closed.operator().admin().users().add("bert", null).block(SOON);
            CommandLines stranger =
                    new CommandLines(closed.server().clientAddress().toString());
            assertThat(stranger.run("setacl", "/", "world:anyone:r").code()).isZero();

            assertThat(stranger.run("create", "--acl", "user:brt:r", "/a").err())
                    .contains("NO_AUTH")
                    .isEqualTo(
                            stranger.run("create", "--acl", "user:bert:r", "/a").err());
        }
    }

    @Test
    void aPeerThatRequiresAUserAnswersAlikeForEveryWrongLogin(@TempDir Path data) {
        FluxkeeperServer server = FluxkeeperServer.builder()
                .dataDirectory(data)
                .set(ConfigKey.REQUIRED, "user")
                .start()
                .block(SOON);
        try {
            server.ready().block(SOON);
            CommandLines closed = new CommandLines(server.clientAddress().toString());
            assertThat(closed.run(
                                    "--token-file=" + data.resolve("operator.token"),
                                    "users",
                                    "add",
                                    "--no-password",
                                    "bert")
                            .code())
                    .isZero();

            assertThat(closed.run("--auth=brt:guess", "ls", "/").err())
                    .contains("wrong user name, password or token")
                    .isEqualTo(closed.run("--auth=bert:guess", "ls", "/").err());
        } finally {
            server.stop().block(SOON);
        }
    }

    @Test
    void aMistypedDigestLocksNobodyOut() {
        ok(DORA + "create --acl auth::cdrwa,world:anyone:r /dora");
        ok(DORA + "create /dora/open");
        ok(DORA + "setacl /dora/open " + OPEN);

        assertThat(refused(DORA + "setacl /dora/open digest:dora:secret:cdrwa"))
                .contains("Base64 SHA-1")
                .doesNotContain("secret");
        assertThat(refused(DORA + "setacl /dora/open digest:dora:" + OTHER_HASH + ":cdrwa"))
                .contains("would lock you out");
        assertThat(refused("--auth=dora:secrte setacl /dora/open auth::cdrwa"))
                .contains("your password is not the one");
        assertThat(acl("/dora/open")).isEqualTo(OPEN);

        ok(DORA + "setacl /dora/open auth::cdrwa,digest:dora:" + OTHER_HASH + ":cdrwa");
        ok(operator + "--auth=dora:new setacl /dora/open auth::cdrwa");
    }

    @Test
    void aCopyKeepsTheAclAndKindOfItsSource() {
        ok(DORA + "create --acl auth::cdrwa /kinds secret");
        ok(DORA + "create --acl auth::rw --ttl 1h /kinds/ttl");
        ok(DORA + "create --acl auth::cdrwa --container /kinds/container");
        ok(DORA + "create /kinds/public");
        ok(DORA + "setacl /kinds/public " + OPEN);
        String now = admin.raw().sync().block(SOON).zxid().toString().replace(":", ":00");
        String exported = ok(operator + "export /kinds");
        assertThat(exported).contains("\"ttlMillis\":3600000", "\"container\":true", "digest:dora:", OPEN);
        assertThat(ok(operator + "export --at " + now + " /kinds").replace("\"sequence\":3,", ""))
                .isEqualTo(exported);

        ok(operator + "cp -r /kinds /copied");
        ok(operator + "cp -r --at " + now + " /kinds /from-the-past");
        ok(DORA + "import --into /imported -", exported);

        for (String copy : List.of("/copied", "/from-the-past", "/imported")) {
            assertThat(refused("get " + copy)).contains("NO_AUTH");
            assertThat(ok(operator + "export " + copy).replace(copy, "/kinds")).isEqualTo(exported);
        }
    }

    @Test
    void aCopyOpensNoHoleInAClosedDirectory() {
        ok("create -p /public/open");
        ok("create --acl world:anyone:r,ip:10.0.0.1:w /public/readable");
        ok("create --acl user:bert:cdrwa /vault");

        ok(operator + "cp -r /public /vault/copied");
        ok(operator + "import --into /vault/new/imported -", ok("export /public"));
        ok(operator + "cp -r --acl /public /vault/exact");

        for (String copy : List.of("/vault/copied", "/vault/new/imported")) {
            assertThat(acl(copy + "/open")).isEqualTo("user:bert:cdrwa");
            assertThat(acl(copy + "/readable")).isEqualTo("ip:10.0.0.1:w,user:bert:r");
        }
        assertThat(acl("/vault/new")).isEqualTo("user:bert:cdrwa");
        assertThat(acl("/vault/exact/open")).isEqualTo(OPEN);
    }

    @Test
    void aCopyOverExistingZnodesIsAsClosedAsBoth() {
        for (String top : List.of("/staging", "/replaced", "/overwritten")) {
            ok("create " + top);
            ok("create --acl " + (top.equals("/staging") ? OPEN : "user:bert:cdrwa") + " " + top + "/closed-there");
            ok("create --acl " + (top.equals("/staging") ? "user:bert:r" : OPEN) + " " + top + "/closed-here");
        }

        ok(operator + "cp -r --replace /staging /replaced");
        ok(operator + "import --overwrite --into /overwritten -", ok(operator + "export /staging"));

        for (String copy : List.of("/replaced", "/overwritten")) {
            assertThat(acl(copy + "/closed-there")).isEqualTo("user:bert:cdrwa");
            assertThat(acl(copy + "/closed-here")).isEqualTo("user:bert:r");
        }
        ok("create --acl world:anyone:rw /no-admin");
        ok("import --overwrite -", ok("export /no-admin"));
        ok("create --ttl 1h /expiring old");
        assertThat(refused("import --overwrite --into /expiring -", ok("export /staging/closed-there")))
                .contains("another kind or TTL");
    }

    @Test
    void aValueThatWasClosedInBetweenIsNotCopiedAsOpen() {
        String then = Long.toString(
                admin.at("/reopened").put("leaked").block(SOON).mzxid().value());
        ok(operator + "setacl /reopened user:bert:cdrwa");
        ok(operator + "set /reopened harmless");
        ok(operator + "setacl /reopened " + OPEN);

        ok(operator + "cp --at " + then + " /reopened /reopened-copy");
        assertThat(acl("/reopened-copy")).isEqualTo("user:bert:cdrwa");
        assertThat(ok(operator + "export --at " + then + " /reopened"))
                .contains("leaked")
                .doesNotContain(OPEN);
    }

    @Test
    void aValueThatWasUndeletedAndThenClosedIsNotCopiedAsOpen() {
        String then = Long.toString(
                admin.at("/undeleted").put("old").block(SOON).mzxid().value());
        ok("delete /undeleted");
        ok("revert --undelete --yes /undeleted");
        ok(operator + "setacl /undeleted user:bert:cdrwa");
        ok(operator + "delete /undeleted");

        ok(operator + "cp --at " + then + " /undeleted /undeleted-copy");
        assertThat(acl("/undeleted-copy")).isEqualTo("user:bert:cdrwa");

        ok(operator + "create --acl ip:10.0.0.1:cdrwa /undeleted");
        assertThat(refused(operator + "cp --at " + then + " /undeleted /unreadable"))
                .contains("only operators could read");
    }

    @Test
    void deletingWhatOneCannotReadNeedsConsent() {
        ok(operator + "create -p --acl " + OPEN + " /unseen");
        ok(operator + "create --acl user:bert:cdrwa,world:anyone:d /unseen/child");

        ok(operator + "settings --yes undoBytesMax=1GiB");
        try {
            assertThat(refused("delete -r /unseen")).contains("its size is unknown", "--yes");
            ok("delete -r --yes /unseen");
        } finally {
            ok(operator + "settings --yes undoBytesMax=0");
        }
    }

    @Test
    void aCopyIsRefusedIfItsAclIsMasked() {
        ok(DORA + "create --acl auth::cdrwa,ip:127.0.0.1:r /masked secret");

        assertThat(refused("cp /masked /unmasked")).contains("lacks its password hashes", "--no-acl");
        assertThat(refused("import --into /unmasked -", ok("export --partial /masked")))
                .contains("lacks its password hashes");
        assertAbsent("/unmasked");
        ok("cp --no-acl /masked /unmasked");
    }

    @Test
    void aCopyToAnotherEnsembleNeedsItsUsersThereAndClosesARoot(@TempDir Path data) throws IOException {
        ok("create --acl user:bert:cdrwa,ip:127.0.0.1:cdrwa /moving secret");
        try (SinglePeerEnsemble other = new SinglePeerEnsemble(data)) {
            String there = other.server().clientAddress().toString();
            FluxkeeperClient client = other.operator();
            client.raw().create("/tenant", null).block(SOON);

            assertThat(refused("cp --to " + there + " /moving /moved")).contains("there is no user bert", "users add");
            assertThat(new CommandLines(there)
                            .withInput(ok("export /moving"), "import", "-")
                            .err())
                    .contains("there is no user bert");
            assertThat(client.at("/").childNames().toIterable()).containsExactly("tenant", "zookeeper");

            client.admin().users().add("bert", null).block(SOON);
            ok("cp --to " + there + "/tenant /moving /");
            assertThat(client.raw().acl("/tenant").block(SOON).acl())
                    .isEqualTo(admin.raw().acl("/moving").block(SOON).acl());
        }
    }

    @Test
    void aFileWithoutAclsIsNotImportedForEverybodyToRead() {
        String old = "{\"path\":\"/old\",\"data\":\"secret\"}\n{\"path\":\"/old/child\"}";
        ok(DORA + "create --acl auth::cdrwa /safe");

        assertThat(refused("import -", old)).contains("the file has no ACL for /old", "--into", "--acl");
        assertAbsent("/old");

        ok(DORA + "import --into /safe/old -", old);
        assertThat(acl("/safe/old/child")).isEqualTo(acl("/safe"));
        ok("import --acl -", old);
        assertThat(acl("/old/child")).isEqualTo(OPEN);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theMirrorOfAClosedZnodeIsReadableOnlyByItsOwner() throws IOException {
        ok(DORA + "create --acl auth::cdrwa /mirrored secret");
        ok("create /mirrored-openly text");

        ok(DORA + "mirror --once /mirrored " + directory.resolve("closed"));
        ok("mirror --once /mirrored-openly " + directory.resolve("open"));

        assertThat(Files.getPosixFilePermissions(directory.resolve("closed")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Files.getPosixFilePermissions(directory.resolve("open")))
                .isEqualTo(Files.getPosixFilePermissions(Files.createFile(directory.resolve("plain"))));
    }
}
