package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/**
 * Chooses the ACLs of copies. A copy gets its source's ACL, but the permissions that the source gives to everybody go only to the clients
 * that have them at the destination. Not thread-safe.
 */
final class CopiedAcls {
    /** The exceptions that a user can ask for. */
    static final class Options {
        @Option(
                names = "--acl",
                order = 3,
                description = "Copy the ACLs exactly, so that an open znode stays open in a closed directory.")
        boolean exact;

        @Option(
                names = "--no-acl",
                order = 3,
                description =
                        "Ignore the source's ACLs, even if that opens its data. New znodes inherit their parent's ACL.")
        boolean none;
    }

    static final String DENIED_HINT =
            "the copied ACLs also apply to you; authenticate as their owner or as an operator, or pass --no-acl";

    private final Options options;
    private final FluxkeeperClient target;
    private final Set<Identity> knownUsers = new HashSet<>();

    CopiedAcls(Options options, FluxkeeperClient target) {
        this.options = options;
        this.target = target;
    }

    /**
     * Returns the ACL for the copy of a znode; null if the copy is to inherit its parent's ACL, or to keep its own.
     *
     * @param destination the ACL that the copy's path, or its nearest existing ancestor, had before
     * @param nullIsAsClosed whether the copy is as closed as {@code destination} without an ACL of its own
     */
    @Nullable List<Acl> of(ZnodePath znode, List<Acl> source, List<Acl> destination, boolean nullIsAsClosed) {
        if (options.none) {
            return null;
        }
        if (Acls.isMasked(source)) {
            throw Failures.refused(
                    ErrorCode.NO_AUTH,
                    znode,
                    "the ACL of " + znode + " lacks its password hashes; read it with the ADMIN permission,"
                            + " or pass --no-acl to give the copy the ACL of its new parent");
        }
        if (!options.exact && source.stream().noneMatch(entry -> (entry.permissions() & Acl.READ) != 0)) {
            throw Failures.refused(
                    ErrorCode.NO_AUTH,
                    znode,
                    "only operators could read the copy of " + znode
                            + ", because nobody else has been able to read it all along;"
                            + " pass --acl to accept that, or copy it into a closed directory with --no-acl");
        }
        int toEverybody = Acls.granted(source, Identity.ANYONE);
        if (options.exact || (toEverybody & ~Acls.granted(destination, Identity.ANYONE)) == 0) {
            return source;
        }
        if (!Acls.isMasked(destination)) {
            List<Acl> narrowed = Stream.concat(
                            source.stream().filter(entry -> !entry.identity().equals(Identity.ANYONE)),
                            destination.stream()
                                    .map(entry -> new Acl(entry.permissions() & toEverybody, entry.identity())))
                    .filter(entry -> entry.permissions() != 0)
                    .distinct()
                    .toList();
            return narrowed.isEmpty() ? Acls.NOBODY : narrowed;
        }
        if (toEverybody == Acl.ALL && nullIsAsClosed) {
            return null;
        }
        throw Failures.refused(
                ErrorCode.NO_AUTH,
                znode,
                znode + " is more open than its destination, whose ACL can be copied only with the ADMIN"
                        + " permission; pass --acl to keep the source's ACL, or --no-acl to inherit the parent's");
    }

    /** Fails if the source's ACL names a user whom the destination's ensemble does not have. */
    Mono<Void> requireUsers(ZnodePath copy, List<Acl> source) {
        List<Acl> unchecked = source.stream()
                .filter(entry -> !options.none
                        && entry.identity().scheme().equals(Users.SCHEME)
                        && knownUsers.add(entry.identity()))
                .toList();
        return unchecked.isEmpty()
                ? Mono.empty()
                : target.raw().checkAcl(copy.value(), unchecked).then();
    }
}
