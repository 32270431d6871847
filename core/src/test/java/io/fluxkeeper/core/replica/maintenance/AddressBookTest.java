package io.fluxkeeper.core.replica.maintenance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.MembershipReport;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.replica.contract.AddressAnnouncement;
import io.fluxkeeper.core.znode.MemberList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Peer 2 calls itself 10.0.0.2, and the others call it 192.0.2.2, with other ports. */
class AddressBookTest {
    private static final PeerId OTHER = new PeerId(1);
    private static final PeerId SELF = new PeerId(2);
    private static final PeerId ADDED = new PeerId(3);
    private static final String OUTSIDE = "192.0.2.2:81:82";
    private static final MemberList LIST = MemberList.of(("1=a:1:2\n2=" + OUTSIDE + "\n3=c:1:2\n").getBytes(UTF_8));
    private static final Zxid STORED = new Zxid(7);

    private final Ensemble ensemble =
            new Ensemble(SELF, List.of(OTHER, SELF), new TreeMap<>(Map.of(OTHER, "inner:1:2", SELF, "10.0.0.2:1:2")));
    private final AddressBook book = new AddressBook(ensemble);

    @Test
    void aListIsTrustedOnceItsAddressHasLedHere() {
        book.called("192.0.2.9:81");
        assertThat(book.dialAddress(ADDED, LIST, false)).isNull();
        assertThat(book.mismatchWarning(LIST)).contains("peer 2 runs at 10.0.0.2:1:2");

        book.called("192.0.2.2:81");

        assertThat(book.dialAddress(ADDED, LIST, false)).isEqualTo("c:1:2");
        assertThat(book.dialAddress(OTHER, LIST, false)).isEqualTo("inner:1:2");
        assertThat(book.mismatchWarning(LIST)).isNull();
        assertThat(book.ownAddress(LIST)).isEqualTo(OUTSIDE);
    }

    @Test
    void aChangeMayListAnAddressThatHasLedHere() {
        assertThat(book.conflictWith(LIST, null)).contains("peer 2 is running at 10.0.0.2:1:2");

        book.called("192.0.2.2:81");

        assertThat(book.conflictWith(LIST, null)).isNull();
    }

    /** A peer without a leader also calls the address in its outdated flag, which leads to the replaced machine. */
    @Test
    void onlyACallToTheListedAddressShowsThatThisPeerIsNotReplaced() {
        book.announced(OTHER, new AddressAnnouncement("a:1:2", STORED, LIST));

        book.called("old-name:1");

        assertThat(book.listingSelfElsewhere(null)).containsExactly(OTHER);

        book.called("192.0.2.2:81");
        assertThat(book.listingSelfElsewhere(null)).isEmpty();
    }

    @Test
    void anAddressThatHasLedHereIsNoEvidenceAgainstAFinalGeneration() {
        MembershipReport report =
                new MembershipReport(VoterSet.initial(LIST.voters()), new TreeMap<>(Map.of(SELF, OUTSIDE.hashCode())));
        book.announced(OTHER, new AddressAnnouncement("a:1:2", Zxid.ZERO, LIST));

        book.called("192.0.2.2:81");

        assertThat(report.membersInCommonWith(ensemble)).isEmpty();
    }
}
