package io.fluxkeeper.core.replica.context;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.replica.contract.PeerAccess;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.WriteAuthorizer;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.UndoSettings;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes administrative actions on all ports. Operators may perform every action. Other clients may perform some
 * actions, but only while the ensemble is open. An ensemble is open if three conditions hold: it has no users, no
 * enforced ACL restricts the root znode, and this peer's configuration does not restrict access.
 *
 * <p>The check runs on the client's own peer, before the request enters the log.
 */
public final class OperatorPolicy {
    private static final String EXPOSED_PEER_PORT = "access control is in use, but the peer port accepts connections"
            + " without TLS: any process that reaches the port can impersonate an offline member and copy all data."
            + " Give the peers a secret, and remove the port from the key insecure";

    /** The condition under which an action is reserved for operators. */
    private enum Reserved {
        ALWAYS,
        ONCE_ACCESS_CONTROL_IS_USED,
        ONCE_CLOSED
    }

    public enum Action {
        ACCESS_USERS("read or change /zookeeper/users", Reserved.ALWAYS),
        CHANGE_ACL_ENFORCEMENT("change enforceAcls", Reserved.ALWAYS),
        CHANGE_EXISTS_ACL("change zooKeeperExistsAcl", Reserved.ALWAYS),
        WRITE_CONFIG("write /zookeeper/config", Reserved.ALWAYS),
        /**
         * Changing the members requires an operator as soon as any access control is in use. A new member receives
         * every znode and an operator token, so adding one would bypass all ACLs.
         */
        CHANGE_MEMBERS("change the ensemble's members", Reserved.ONCE_ACCESS_CONTROL_IS_USED),
        /** A purge destroys the past of znodes regardless of their ACLs. */
        PURGE("purge the past", Reserved.ONCE_ACCESS_CONTROL_IS_USED),

        SHORTEN_PAST("shorten the past with undoMillis or undoBytesMax", Reserved.ONCE_ACCESS_CONTROL_IS_USED),
        CHANGE_SETTINGS("change settings", Reserved.ONCE_CLOSED),
        TRANSFER_LEADERSHIP("hand over leadership", Reserved.ONCE_CLOSED),
        LIST_CLIENTS("list clients", Reserved.ONCE_CLOSED),
        /** The paths that other clients request may lie below a znode that the caller may not list. */
        SEE_REQUESTED_PATHS("see the paths of requests", Reserved.ONCE_ACCESS_CONTROL_IS_USED),
        WRITE_SYSTEM_ZNODES("make this change in /zookeeper", Reserved.ONCE_CLOSED);

        private final String description;
        private final Reserved reserved;

        Action(String description, Reserved reserved) {
            this.description = description;
            this.reserved = reserved;
        }
    }

    public record Denial(ErrorCode code, String message) {}

    private final PeerAccess local;
    private final Supplier<StateMachine> state;
    private final BooleanSupplier caughtUp;

    /** @param caughtUp whether this peer has served since it started; until then, its state may be empty or old */
    public OperatorPolicy(PeerAccess local, Supplier<StateMachine> state, BooleanSupplier caughtUp) {
        this.local = local;
        this.state = state;
        this.caughtUp = caughtUp;
    }

    /**
     * Returns the reason why a client with these identities may not perform the action; null if the action is allowed.
     */
    public @Nullable Denial check(Action action, List<Identity> identities) {
        if (AccessRules.isSuper(identities)) {
            return null;
        }
        if (action.reserved == Reserved.ALWAYS) {
            return new Denial(ErrorCode.NO_AUTH, "only operators may " + action.description + howToAuthenticate());
        }
        String reason = action.reserved == Reserved.ONCE_CLOSED ? whyClosed() : whyAccessControlled();
        if (reason != null) {
            return new Denial(
                    ErrorCode.NO_AUTH,
                    reason + ", so only an operator may " + action.description + howToAuthenticate());
        }
        return caughtUp.getAsBoolean()
                ? null
                : new Denial(
                        ErrorCode.NOT_SERVING,
                        "this peer has not joined a quorum yet, so it cannot check your permission to "
                                + action.description + "; try another peer");
    }

    private String howToAuthenticate() {
        return "; authenticate with " + (local.secret() ? "--secret" : "operator.token")
                + " or as an identity in access.super";
    }

    /** The most restricted action that a change of settings amounts to. */
    public Action actionOf(Map<String, Long> changes) {
        if (changes.containsKey(SettingDefinition.ENFORCE_ACLS)) {
            return Action.CHANGE_ACL_ENFORCEMENT;
        }
        if (changes.containsKey(SettingDefinition.ZOOKEEPER_EXISTS_ACL)) {
            return Action.CHANGE_EXISTS_ACL;
        }
        StateMachine current = state.get();
        long keptMillis = changes.getOrDefault(
                SettingDefinition.UNDO_MILLIS, current.settings().undoMillis());
        long bytesMax = changes.getOrDefault(
                SettingDefinition.UNDO_BYTES_MAX, current.settings().undoBytesMax());
        return UndoSettings.wouldShorten(current.undo(), keptMillis, bytesMax)
                ? Action.SHORTEN_PAST
                : Action.CHANGE_SETTINGS;
    }

    public boolean allows(Action action, List<Identity> identities) {
        return check(action, identities) == null;
    }

    /**
     * Returns a warning if access control is in use but the peer port accepts connections without TLS; otherwise null.
     */
    public @Nullable String warning() {
        return local.peerPortExposed() && whyAccessControlled() != null ? EXPOSED_PEER_PORT : null;
    }

    private @Nullable String whyClosed() {
        StateMachine current = state.get();
        if (current.hasUsers()) {
            return "this ensemble has users";
        }
        Znode root = current.tree().get("/");
        if (current.enforcesAcls() && root != null && !isOpen(root.acl())) {
            return "the ACL of / is restricted";
        }
        if (local.secret()) {
            return "this ensemble has a secret";
        }
        return local.restricted() ? "this peer is configured with access.super or access.required" : null;
    }

    private @Nullable String whyAccessControlled() {
        String closed = whyClosed();
        StateMachine current = state.get();
        return closed == null && current.enforcesAcls() && hasAcls(current.tree()) ? "this ensemble has ACLs" : closed;
    }

    /**
     * Whether any znode other than {@code /zookeeper/config} has an ACL. In data imported from ZooKeeper, {@code
     * /zookeeper/config} has an ACL even if no user has ever set one.
     */
    private static boolean hasAcls(ZnodeTree tree) {
        Znode config = tree.get(WriteAuthorizer.CONFIG);
        return tree.aclCount() > (config == null || config.acl() == null ? 0 : 1);
    }

    /** Whether the ACL gives every permission to everybody. */
    public static boolean isOpen(@Nullable List<Acl> acl) {
        for (int permission = Acl.READ; permission <= Acl.ADMIN; permission <<= 1) {
            if (!AccessRules.allow(acl, permission, List.of())) {
                return false;
            }
        }
        return true;
    }
}
