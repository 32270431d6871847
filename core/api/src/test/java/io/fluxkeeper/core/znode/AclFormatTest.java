package io.fluxkeeper.core.znode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fluxkeeper.core.TerminalOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AclFormatTest {
    private static final List<String> SCHEMES = List.of("x509", "sasl", "digest", "auth", "custom", "a,b");
    private static final List<String> FRAGMENTS = List.of(
            ",",
            ",",
            ":",
            ":",
            "r",
            "cdrwa",
            "world",
            "x509",
            "O=x",
            "\"",
            "\\",
            " ",
            "\n",
            "\r",
            "\u001b",
            Character.toString(0x202e),
            "é");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x509|CN=ann,O=Example
            x509|CN=Doe\\, John,OU=a:b,O=Example
            digest|doe,john:hash=
            sasl|a,b
            sasl|"quoted"
            ip|::1
            auth|''
            """)
    void commonIdsNeedNoQuotes(String scheme, String id) {
        String text = "world:anyone:r," + scheme + ":" + id + ":cd,user:bob:";
        List<Acl> acl = List.of(
                new Acl(Acl.READ, Identity.ANYONE),
                new Acl(Acl.CREATE | Acl.DELETE, new Identity(scheme, id)),
                new Acl(0, new Identity("user", "bob")));

        assertThat(AclFormat.parse(text)).isEqualTo(acl);
        assertThat(AclFormat.format(acl)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", "sasl:bob:r,", "sasl:bob:rx,world:anyone:r", "sasl:bob,world:anyone:r", "sasl:bob:r,anyone:r",
                "bob,sasl:ann:r", "\"sasl:bob:r", "\"sasl:bob\"x:r", "\"sasl:bob\"", "\"sasl:\\q\":r"
            })
    void malformedAclIsRejectedNotParsedAsPartOfAnId(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> AclFormat.parse(text));
    }

    @Test
    void everythingThatIsPrintedParsesBack() {
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            List<Acl> acl = randomAcl(random);
            List<Identity> identities = acl.stream().map(Acl::identity).toList();
            String list = identities.stream().map(IdentityFormat::format).collect(Collectors.joining(","));
            List<String> lines = AclFormat.formatLines(acl);

            assertThat(AclFormat.parse(AclFormat.format(acl))).isEqualTo(acl);
            assertThat(AclFormat.parseLines(AclFormat.format(acl))).isEqualTo(acl);
            assertThat(AclFormat.parseLines(String.join("\r\n", lines) + "\n")).isEqualTo(acl);
            assertThat(IdentityFormat.parseList(list)).as(list).isEqualTo(identities);
            assertThat(lines).allMatch(TerminalOutput::isSafe);
        }
    }

    private static List<Acl> randomAcl(Random random) {
        List<Acl> acl = new ArrayList<>();
        for (int entries = 1 + random.nextInt(3); entries > 0; entries--) {
            StringBuilder id = new StringBuilder();
            for (int fragments = random.nextInt(7); fragments > 0; fragments--) {
                id.append(FRAGMENTS.get(random.nextInt(FRAGMENTS.size())));
            }
            String scheme = SCHEMES.get(random.nextInt(SCHEMES.size()));
            acl.add(new Acl(random.nextInt(Acl.ALL + 1), new Identity(scheme, id.toString())));
        }
        return acl;
    }
}
