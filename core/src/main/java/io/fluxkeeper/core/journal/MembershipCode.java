package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.consensus.Membership;

/** The on-disk codes of {@link Membership}, which do not depend on the enum's order. */
final class MembershipCode {
    private MembershipCode() {}

    static int of(Membership membership) {
        return switch (membership) {
            case NONE -> 0;
            case FOUNDING -> 1;
            case LEARNER -> 2;
            case FOUNDED -> 3;
        };
    }

    /**
     * Decodes a membership status.
     *
     * @throws MalformedBytesException if the code is unknown
     */
    static Membership membership(int code) {
        return switch (code) {
            case 0 -> Membership.NONE;
            case 1 -> Membership.FOUNDING;
            case 2 -> Membership.LEARNER;
            case 3 -> Membership.FOUNDED;
            default -> throw new MalformedBytesException("unknown membership code " + code);
        };
    }
}
