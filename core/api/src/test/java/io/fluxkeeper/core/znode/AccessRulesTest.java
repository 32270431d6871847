package io.fluxkeeper.core.znode;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessRulesTest {
    private static final Identity ANNA = new Identity("digest", "anna:hash");

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/8,          10.255.1.2,         true",
        "10.0.0.0/8,          11.0.0.1,           false",
        "192.168.5.128/25,    192.168.5.200,      true",
        "192.168.5.128/25,    192.168.5.100,      false",
        "0.0.0.0/0,           8.8.8.8,            true",
        "127.0.0.1,           127.0.0.1,          true",
        "127.0.0.1,           ::ffff:127.0.0.1,   true",
        "2001:db8::/32,       2001:db8:1::5,      true",
        "2001:db8::/32,       2001:db9::5,        false",
        "::1,                 0:0:0:0:0:0:0:1,    true",
        "fe80::/10,           fe80::1%eth0,       true",
        "::/0,                127.0.0.1,          false"
    })
    void ipAclMatchesAddressesInItsNetwork(String network, String address, boolean within) {
        List<Acl> acl = List.of(new Acl(Acl.READ, new Identity("ip", network)));
        assertThat(AccessRules.allow(acl, Acl.READ, List.of(new Identity("ip", address))))
                .isEqualTo(within);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "10",
                "10.0.0",
                "10.0.0.256",
                "10.0.0.0/33",
                "10.0.0.0/",
                "10.0.0.-1",
                "1.2.3.4.5",
                "::/129",
                ":::",
                "1:2:3:4:5:6:7",
                "1:2:3:4:5:6:7:8:9",
                "g::1",
                "example.org",
                "٣.0.0.1"
            })
    void invalidNetworkIsRejected(String text) {
        assertThat(AccessRules.isNetwork(text)).isFalse();
        assertThat(Acls.validate(List.of(new Acl(Acl.READ, new Identity("ip", text))), List.of()))
                .contains("10.0.0.0/8");
    }

    @Test
    void authSchemeExpandsToAuthenticatedIdentitiesButNotIpAddresses() {
        List<Acl> wanted = List.of(new Acl(Acl.ALL, new Identity("auth", "")), new Acl(Acl.READ, Identity.ANYONE));
        List<Identity> who = List.of(Identity.ANYONE, new Identity("ip", "10.0.0.1"), ANNA);
        assertThat(Acls.resolved(wanted, who))
                .containsExactly(new Acl(Acl.ALL, ANNA), new Acl(Acl.READ, Identity.ANYONE));
        assertThat(Acls.validate(wanted, who)).isNull();
        assertThat(Acls.validate(wanted, List.of(Identity.ANYONE))).contains("requires an authenticated client");
    }

    @Test
    void aclValidationExplainsTheError() {
        assertThat(Acls.validate(List.of(), List.of())).contains("at least one entry");
        assertThat(Acls.validate(List.of(new Acl(1, new Identity("digets", "a:b"))), List.of()))
                .contains("digets")
                .contains("digest");
        assertThat(Acls.validate(List.of(new Acl(1, new Identity("digest", "anna"))), List.of()))
                .contains("NAME:HASH");
    }
}
