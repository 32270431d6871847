package io.fluxkeeper.core.undo;

import java.util.List;

/**
 * Records that are worth the same. A block holds those of one tier.
 *
 * <p>A reader notices a missing <em>value</em> by the {@code mzxid} of the next version. A missing <em>znode</em> record, which tells of
 * a delete or an ACL change, leaves no such trace. It also has the last ACL, version and counter, so its lifetime counts from the
 * znode's creation.
 */
public enum Tier {
    FLEETING_VALUES('a', Lifetime.FLEETING, 1),
    BRIEF_VALUES('b', Lifetime.BRIEF, 4),
    MINUTE_VALUES('c', Lifetime.MINUTE, 8),
    QUARTER_HOUR_VALUES('d', Lifetime.QUARTER_HOUR, 16),
    SIX_HOUR_VALUES('e', Lifetime.SIX_HOURS, 64),
    FLEETING_ZNODES('f', Lifetime.FLEETING, 1),
    BRIEF_ZNODES('g', Lifetime.BRIEF, 8),
    MINUTE_ZNODES('h', Lifetime.MINUTE, 16),
    QUARTER_HOUR_ZNODES('i', Lifetime.QUARTER_HOUR, 32),
    SIX_HOUR_ZNODES('j', Lifetime.SIX_HOURS, 128),
    /** The ACLs of a znode whose ACL changes all the time. Any restore point may need one, but their number has no bound. */
    BUSY_ACLS('k', Lifetime.SIX_HOURS, 8),
    /** What semantics version 7 has recorded. */
    UNRANKED('*', Lifetime.SIX_HOURS, 64);

    public static final List<Tier> ALL = List.of(values());

    /** Stored in records, and as the first character of a block's label. */
    final char code;

    public final Lifetime lifetime;

    /** The tier's relative share of a full log. */
    final int share;

    Tier(char code, Lifetime lifetime, int share) {
        this.code = code;
        this.lifetime = lifetime;
        this.share = share;
    }

    static Tier ofCode(char code) {
        return code >= 'a' && code <= BUSY_ACLS.code ? ALL.get(code - 'a') : UNRANKED;
    }

    static Tier of(Lifetime lifetime, boolean value) {
        return switch (lifetime) {
            case FLEETING -> value ? FLEETING_VALUES : FLEETING_ZNODES;
            case BRIEF -> value ? BRIEF_VALUES : BRIEF_ZNODES;
            case MINUTE -> value ? MINUTE_VALUES : MINUTE_ZNODES;
            case QUARTER_HOUR -> value ? QUARTER_HOUR_VALUES : QUARTER_HOUR_ZNODES;
            case SIX_HOURS -> value ? SIX_HOUR_VALUES : SIX_HOUR_ZNODES;
        };
    }

    public boolean holdsValues() {
        return compareTo(SIX_HOUR_VALUES) <= 0;
    }

    boolean isPromised(long replacedMillis, long nowMillis) {
        return this != BUSY_ACLS && lifetime.isPromised(replacedMillis, nowMillis);
    }
}
