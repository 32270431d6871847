package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Account;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the arguments, requests and output of {@code users} against a peer that stores one account. */
@Tag("slow")
class UsersCommandIT {
    private static final Zxid AT = Zxid.of(4, 17);
    private static final Stat STAT = new Stat(AT, AT, 0, 0, 0, 0, 0, SessionId.NONE, 0, 0, AT);

    private StubPeer peer;

    /** Null if there is no account. */
    private byte[] account;

    private boolean parentExists;

    @BeforeEach
    void start() {
        peer = new StubPeer();
        peer.on(ClientRequest.Create.class, request -> {
            if (request.path().equals("/zookeeper/users")) {
                parentExists = true;
            } else if (!parentExists) {
                return refused(ErrorCode.NO_NODE);
            } else if (account != null) {
                return refused(ErrorCode.NODE_EXISTS);
            } else {
                account = request.data();
            }
            return new ServerReply.Created(AT, ZnodePath.of(request.path()), STAT);
        });
        peer.on(
                ClientRequest.GetData.class,
                request -> account == null ? refused(ErrorCode.NO_NODE) : new ServerReply.Data(AT, account, STAT));
        peer.on(ClientRequest.SetData.class, request -> {
            account = request.data();
            return new ServerReply.DataSet(AT, STAT);
        });
        peer.on(ClientRequest.Delete.class, request -> {
            account = null;
            return new ServerReply.Deleted(AT);
        });
        peer.on(
                ClientRequest.Children.class,
                request -> parentExists
                        ? new ServerReply.ChildNames(AT, account == null ? List.of() : List.of("anna"), false, STAT)
                        : refused(ErrorCode.NO_NODE));
    }

    private static ServerReply refused(ErrorCode code) {
        return ServerReply.Refused.at(AT, code, "/zookeeper/users/anna", "refused");
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    private CliResult run(String input, String... args) {
        Stream<String> surroundings = Stream.of("--timeout", "20s", "-c", peer.address(), "users");
        return CliResult.withInput(
                input, Stream.concat(surroundings, Stream.of(args)).toArray(String[]::new));
    }

    @Test
    void passwordIsReadFromStdinAndOnlyItsHashIsSent() {
        assertThat(run("secret\n", "add", "anna")).isEqualTo(new CliResult(0, "anna\n", ""));
        assertThat(Account.of(account).password().matches("secret")).isTrue();
        assertThat(run("other", "passwd", "anna").code()).isZero();
        assertThat(Account.of(account).password().matches("other")).isTrue();
        assertThat(run("", "--json"))
                .isEqualTo(new CliResult(0, "{\"name\":\"anna\",\"password\":true,\"tokens\":[]}\n", ""));
        assertThat(run("secret", "add", "anna").code()).isEqualTo(Cli.REFUSED);
        assertThat(run("", "remove", "anna")).isEqualTo(new CliResult(0, "anna\n", ""));
        assertThat(run("").lines()).containsExactly("NAME  PASSWORD  TOKENS");
    }

    @Test
    void tokenIsPrintedOnceAndOnlyItsHashIsSent() {
        parentExists = true;
        account = new Account(null, new TreeMap<>()).toBytes();
        String token = run("", "token", "anna", "backup").lines().get(0);
        assertThat(token).hasSize(64);
        assertThat(Account.of(account).tokenHash(token)).isNotNull();
        assertThat(new String(account, StandardCharsets.UTF_8)).doesNotContain(token);
        assertThat(run("").lines()).containsExactly("NAME  PASSWORD  TOKENS", "anna  no        backup");
        assertThat(run("", "token", "--remove", "anna", "backup").code()).isZero();
        assertThat(Account.of(account).tokens()).isEmpty();
    }

    @Test
    void usageErrorsHaveClearMessages() {
        assertWrong("the users action must be add, passwd, token or remove, not 'delete'", "delete", "anna");
        assertWrong("usage: users add NAME", "add");
        assertWrong("usage: users token NAME PROGRAM", "token", "anna");
        assertWrong("usage: users add NAME", "add", "anna", "secret");
        assertWrong("the password is empty", "add", "anna");
        assertWrong("--remove is allowed only with 'users token'", "remove", "--remove", "anna");
        assertThat(run("secret", "add", "a/b").err()).contains("64 characters");
    }

    private void assertWrong(String why, String... args) {
        CliResult refused = run("", args);
        assertThat(refused.code()).isEqualTo(Cli.USAGE);
        assertThat(refused.err()).contains(why);
    }

    @Test
    void aTokenIsReplacedOnlyOnRequest() {
        account = new Account(null, new TreeMap<>()).toBytes();
        assertThat(run("", "token", "anna", "job").err()).isEmpty();

        CliResult second = run("", "token", "--replace", "anna", "job");
        assertThat(second.code()).isZero();
        assertThat(second.err()).contains("the earlier token job of anna is now revoked");

        CliResult third = run("", "token", "anna", "job");
        assertThat(third.err()).contains("--replace");
        assertThat(third.code()).isEqualTo(Cli.REFUSED);
        assertThat(third.out()).isEmpty();
        assertThat(Account.of(account).tokenHash(second.out().strip())).isNotNull();
    }

    @Test
    void revokingAMistypedTokenFails() {
        account = new Account(null, new TreeMap<>()).withToken("job", "secret").toBytes();

        CliResult run = run("", "--json", "token", "--remove", "anna", "jbo");

        assertThat(run.err()).contains("nothing was revoked");
        assertThat(run.code()).isEqualTo(Cli.REFUSED);
    }
}
