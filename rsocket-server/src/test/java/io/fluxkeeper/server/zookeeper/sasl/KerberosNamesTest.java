package io.fluxkeeper.server.zookeeper.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KerberosNamesTest {
    /** The last principal is from another realm. If shortened, it would be mistaken for a local user. */
    @ParameterizedTest
    @CsvSource({
        "anna@HERE, anna@HERE, anna@HERE, anna, anna",
        "hbase/h1@HERE, hbase/h1@HERE, hbase@HERE, hbase/h1, hbase",
        "hbase/h1@THERE, hbase/h1@THERE, hbase/h1@THERE, hbase/h1@THERE, hbase/h1@THERE"
    })
    void areShortenedAsInZooKeeper(
            String name, String whole, String withoutHost, String withoutRealm, String shortest) {
        assertThat(new KerberosNames("HERE", false, false).aclName(name)).isEqualTo(whole);
        assertThat(new KerberosNames("HERE", true, false).aclName(name)).isEqualTo(withoutHost);
        assertThat(new KerberosNames("HERE", false, true).aclName(name)).isEqualTo(withoutRealm);
        assertThat(new KerberosNames("HERE", true, true).aclName(name)).isEqualTo(shortest);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "anna", "anna@", "@HERE", "/h1@HERE", "anna/@HERE", "a/b/c@HERE", "a@b@HERE", "a\\/b@HERE"})
    void areRefusedIfTheyCannotBeRead(String name) {
        assertThat(new KerberosNames("HERE", true, true).aclName(name)).isNull();
    }
}
