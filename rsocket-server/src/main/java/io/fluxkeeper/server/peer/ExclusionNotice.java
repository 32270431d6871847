package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.membership.MembershipReport;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The end of a rejection message, which tells a removed or replaced peer how the ensemble has continued. It is text,
 * because the rejection of an RSocket SETUP can carry nothing else.
 */
final class ExclusionNotice {
    private static final Pattern NOTICE =
            Pattern.compile("; configuration (\\d{1,18})\\.(-?\\d{1,9}) has the voters \\[([0-9, ]{1,1300})]"
                    + " of the peers \\{([-0-9=, ]{1,4400})}$");

    private ExclusionNotice() {}

    static String format(MembershipReport report) {
        VoterSet voters = report.voters();
        return "; configuration " + voters.leadership() + "." + voters.number() + " has the voters " + voters.peers()
                + " of the peers " + report.addresses();
    }

    /** Returns null unless the rejection ends with a valid notice. */
    static Input.@Nullable Excluded parse(PeerId from, String rejection) {
        Matcher notice = NOTICE.matcher(rejection);
        if (!notice.find()) {
            return null;
        }
        try {
            VoterSet voters = new VoterSet(
                    Long.parseLong(notice.group(1)), Integer.parseInt(notice.group(2)), ids(notice.group(3)));
            return new Input.Excluded(from, new MembershipReport(voters, addresses(notice.group(4))));
        } catch (IllegalArgumentException invalidId) {
            return null;
        }
    }

    private static SortedSet<PeerId> ids(String list) {
        SortedSet<PeerId> ids = new TreeSet<>();
        for (String id : list.split(", ", -1)) {
            ids.add(new PeerId(Integer.parseInt(id)));
        }
        return ids;
    }

    private static SortedMap<PeerId, Integer> addresses(String map) {
        SortedMap<PeerId, Integer> addresses = new TreeMap<>();
        for (String entry : map.split(", ", -1)) {
            int sign = entry.indexOf('=');
            addresses.put(
                    new PeerId(Integer.parseInt(entry.substring(0, Math.max(0, sign)))),
                    Integer.parseInt(entry.substring(sign + 1)));
        }
        return addresses;
    }
}
