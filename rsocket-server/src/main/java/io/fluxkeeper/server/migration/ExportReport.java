package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Tells the operator what an export omits, and which settings ZooKeeper needs for the exported data. */
final class ExportReport {
    private static final int SHOWN_MAX = 20;
    private static final Set<String> ZOOKEEPER_SCHEMES = Set.of("world", "digest", "ip", "sasl", "x509");

    private final LargestWrite largest = new LargestWrite();
    private final Set<ZnodePath> quotas = new LinkedHashSet<>();
    private final List<String> foreignAcls = new ArrayList<>();
    private long foreignAclCount;
    private long znodes;
    private long ephemerals;
    private long users;
    private long ttls;

    void omitted(ZnodePath path, Znode znode) {
        if (znode.isEphemeral()) {
            ephemerals++;
        } else if (Users.nameAt(path.value()) != null) {
            users++;
        }
    }

    void exported(ZnodePath path, Znode znode) {
        znodes++;
        ttls += znode.ttlMillis() == null ? 0 : 1;
        largest.add(path.value(), znode.dataLength());
        String limited = QuotaPaths.limitedBy(path.value());
        if (limited != null) {
            quotas.add(ZnodePath.of(limited));
        }
        List<Acl> foreign = Objects.requireNonNullElse(znode.acl(), List.<Acl>of()).stream()
                .filter(entry -> !ZOOKEEPER_SCHEMES.contains(entry.identity().scheme()))
                .toList();
        if (!foreign.isEmpty() && foreignAclCount++ < SHOWN_MAX) {
            foreignAcls.add("  " + path + ": " + AclFormat.format(foreign));
        }
    }

    List<String> lines(StateMachine state, long zxid) {
        List<String> lines = new ArrayList<>();
        lines.add(znodes + " znodes as of zxid " + ZxidFormat.bothNotations(state.applied())
                + "; ZooKeeper continues from " + ZxidFormat.hex(zxid));
        lines.add("not exported: " + state.sessionCount() + " sessions, " + ephemerals + " ephemeral znodes, " + users
                + " users, the member list, the ensemble's settings and the change history");
        lines.add("not exported: TLS, SASL, access.required and access.super; set their equivalents in zoo.cfg");
        if (foreignAclCount > 0) {
            lines.add("warning: " + foreignAclCount + " znodes have ACL entries that match nobody in ZooKeeper; add"
                    + " digest, sasl or x509 entries and take another backup. Affected znodes include:");
            lines.addAll(foreignAcls);
        }
        long nested = quotas.stream().filter(this::isBelowQuota).count();
        if (nested > 0) {
            lines.add("warning: " + nested + " quotas are nested in other quotas; ZooKeeper applies only the"
                    + " closest quota above a znode");
        }
        if (!state.enforcesAcls()) {
            lines.add("warning: this ensemble did not enforce ACLs; ZooKeeper does, unless zoo.cfg has skipACL=yes");
        }
        if (ttls > 0) {
            lines.add("required: extendedTypesEnabled=true in zoo.cfg, or ZooKeeper deletes the " + ttls
                    + " TTL znodes at startup");
        }
        if (!quotas.isEmpty()) {
            lines.add("required: enforceQuota=true in zoo.cfg, or ZooKeeper ignores hard quotas");
        }
        if (largest.exceedsDefault()) {
            lines.add("required: -Djute.maxbuffer=" + largest.bytes() + " on ZooKeeper's servers and clients, for "
                    + largest.path());
        }
        return lines;
    }

    private boolean isBelowQuota(ZnodePath path) {
        ZnodePath above = path.parent();
        while (above != null && !quotas.contains(above)) {
            above = above.parent();
        }
        return above != null;
    }
}
