package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.znode.Identity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorTest {
    private static final SessionId SESSION = new SessionId(17);

    @ParameterizedTest
    @CsvSource({
        "ip=10.0.0.7 digest=anna:hash user=deploy-7, USER, deploy-7",
        "ip=10.0.0.7 digest=anna:hash x509=CN=b, IDENTITY, digest:anna",
        "super= x509=CN=b, IDENTITY, x509:CN=b",
        "ip=10.0.0.7 super=, OPERATOR, 10.0.0.7",
        "ip=10.0.0.7, ADDRESS, 10.0.0.7"
    })
    void aClientIsNamedByItsBestIdentityWithoutASecret(String identities, Author.Kind kind, String name) {
        List<Identity> parsed = Arrays.stream(identities.split(" "))
                .map(text -> text.split("=", 2))
                .map(parts -> new Identity(parts[0], parts[1]))
                .toList();

        assertThat(Author.of(SESSION, parsed)).isEqualTo(new Author(SESSION, kind, name));
    }

    @Test
    void aLongNameIsCutBetweenCharacters() {
        Author author = Author.of(SESSION, List.of(new Identity("user", "a" + "😀".repeat(100))));
        BinaryWriter out = new BinaryWriter();
        author.writeTo(out);

        assertThat(author.name()).isEqualTo("a" + "😀".repeat(11));
        assertThat(out.size()).isLessThanOrEqualTo(Author.BYTES_MAX);
        assertThat(Author.read(out.array(), 0, out.size())).isEqualTo(author);
    }

    @Test
    void onlyRecordsOfVersion9HaveAnAuthorAndTheySurviveARestart() throws IOException {
        UndoHarness peer = new UndoHarness(Rule.RESTORE_POINTS.since(), 0);
        peer.put("/a", "1");
        peer.put("/a", "2");
        peer.set(SemanticsVersion.SETTING, Rule.UNDO_AUTHORS.since());
        peer.delete("/a");
        peer.checkpoint();

        List<String> records = new ArrayList<>();
        for (UndoRecords record = peer.store.reloaded().undo().openRecords(); record.next(); ) {
            Author author = record.author();
            records.add(record.path() + " " + record.isDelete() + " " + (author == null ? "" : author.kind()));
        }
        assertThat(records).containsExactly("/a false ", "/a true OPERATOR");
    }
}
