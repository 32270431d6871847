package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Compares each line of an import with what exists at its path, and gives the line the ACL to write. */
final class ImportDestination {
    private static final int READS_AT_ONCE = 32;

    /**
     * An imported znode, or an ancestor of one.
     *
     * @param before the ACL that its path, or its nearest existing ancestor, had before the import
     * @param fileHasAcl whether its line or that of an ancestor has an ACL, which shows that the file's author did not leave ACLs out
     */
    private record Ancestor(ZnodePath path, List<Acl> before, boolean fileHasAcl) {}

    private final FluxkeeperClient client;
    private final CopiedAcls.Options options;
    private final CopiedAcls acls;
    private final boolean overwrite;

    /** The known ancestors of the latest line, the nearest first. */
    private final Deque<Ancestor> ancestors = new ArrayDeque<>();

    ImportDestination(FluxkeeperClient client, CopiedAcls.Options options, boolean overwrite) {
        this.client = client;
        this.options = options;
        this.acls = new CopiedAcls(options, client);
        this.overwrite = overwrite;
    }

    /** Fails at the first line that cannot be imported as closed as its source, or with the same kind. */
    Flux<ImportedLine> resolve(Flux<ImportedLine> lines) {
        return lines.flatMapSequential(
                        line -> existing(line).singleOptional().map(old -> Map.entry(line, old)), READS_AT_ONCE)
                .concatMap(each -> resolve(each.getKey(), each.getValue().orElse(null)), 0);
    }

    private Mono<ZnodeTraits> existing(ImportedLine line) {
        return overwrite || line.isRoot()
                ? client.raw()
                        .acl(line.path())
                        .map(ZnodeTraits::of)
                        .onErrorComplete(NoNodeException.class)
                        .onErrorReturn(
                                Failures::isDenial,
                                new ZnodeTraits(SubtreeAcls.UNREADABLE, line.container(), line.ttlMillis()))
                : Mono.empty();
    }

    private Mono<ImportedLine> resolve(ImportedLine line, @Nullable ZnodeTraits existing) {
        ZnodePath path = ZnodePath.of(line.path());
        ancestors.removeIf(ancestor -> !ancestor.path.contains(path));
        Ancestor nearest = ancestors.peek();
        boolean fileHasAcl = nearest != null && nearest.fileHasAcl;
        ZnodePath parent = path.parent();
        if (existing == null && parent != null && (nearest == null || !nearest.path.equals(parent))) {
            return SubtreeAcls.nearest(client, parent).flatMap(acl -> {
                ancestors.push(new Ancestor(parent, acl, fileHasAcl));
                return resolve(line, null);
            });
        }
        List<Acl> before =
                existing != null ? existing.acl() : nearest != null ? nearest.before : SubtreeAcls.UNREADABLE;
        List<Acl> acl = line.acl();
        ancestors.push(new Ancestor(path, before, fileHasAcl || acl != null));
        if (line.isRoot() && !overwrite) {
            return Mono.just(line); // it is not written
        }
        // A line without an ACL may come from a release that did not export kinds.
        if (existing != null
                && !line.isRoot()
                && (acl != null || line.container() || line.ttlMillis() != null)
                && (existing.container() != line.container()
                        || !Objects.equals(existing.ttlMillis(), line.ttlMillis()))) {
            throw Failures.refused(
                    ErrorCode.BAD_ARGUMENTS,
                    path,
                    path + " exists with another kind or TTL, which cannot be changed;"
                            + " delete the znode first, or edit 'container' and 'ttlMillis' in its line");
        }
        if (acl != null) {
            return acls.requireUsers(path, acl)
                    .thenReturn(line.withAcl(acls.of(path, acl, before, true), existing == null ? null : before));
        }
        if (!options.exact && !options.none && !fileHasAcl && AccessRules.isWorldReadable(before)) {
            throw Failures.refused(
                    ErrorCode.INVALID_ACL,
                    path,
                    "the file has no ACL for " + path + ", so everybody could read it;"
                            + " export it again, import it --into a closed directory, or pass --acl if lines without an ACL are open");
        }
        return Mono.just(options.exact && existing == null ? line.withAcl(List.of(Acl.OPEN), null) : line);
    }
}
