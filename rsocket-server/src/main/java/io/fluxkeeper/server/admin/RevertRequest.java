package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.past.Deletion;
import io.fluxkeeper.client.past.PastPages;
import io.fluxkeeper.client.past.PlannedRevert;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.revert.RevertOptions;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminRequestException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The parameters of {@code /revert}, and the code that ties a preview to them. The code of a partial revert also carries the zxid of
 * its preview, so that the peer can tell what has changed since, without keeping anything.
 *
 * @param at null if the request undeletes
 * @param skip the single znodes to leave as they are
 * @param only if present, the only znodes to revert
 */
record RevertRequest(
        ZnodePath path,
        @Nullable PointInTime at,
        @Nullable Deletion deletion,
        RevertOptions options,
        List<ZnodePath> skip,
        @Nullable Set<ZnodePath> only) {
    /** The plan's code, the preview's zxid, and a checksum of that zxid and the parameters. */
    private static final Pattern PARTIAL_CODE = Pattern.compile("([0-9a-f]+)-([0-9]{1,19})-([0-9a-f]+)");

    /** @param body one path per line: with {@code only} the znodes to revert, and otherwise further ones to skip */
    static RevertRequest parse(AdminRequest query, String body) {
        ZnodePath path = query.requiredZnode("path");
        String deletion = query.text("deletion");
        if (deletion != null && query.text("at") != null) {
            throw new AdminRequestException("the parameters at and deletion cannot be combined");
        }
        if (deletion == null && isSet(query, "overwrite")) {
            throw new AdminRequestException("the parameter overwrite requires deletion");
        }
        return AdminRequestException.validated(() -> {
            PlannedRevert.requireInside(path, query.znodes("except"));
            boolean only = isSet(query, "only");
            List<ZnodePath> listed = body.lines()
                    .filter(line -> !line.isEmpty())
                    .map(ZnodePath::new)
                    .toList();
            List<ZnodePath> named = Stream.concat(query.znodes("skip").stream(), listed.stream())
                    .toList();
            PlannedRevert.requireInside(
                    path, named.stream().filter(each -> !each.equals(path)).toList());
            return new RevertRequest(
                    path,
                    deletion == null ? PastPage.pointInTime(query, "at") : null,
                    deletion == null ? null : Deletion.parse(deletion),
                    new RevertOptions(isSet(query, "reopen"), isSet(query, "partial"), query.znodes("except"))
                            .withOverwrite(isSet(query, "overwrite")),
                    only ? query.znodes("skip") : named,
                    only ? Set.copyOf(listed) : null);
        });
    }

    static boolean isSet(AdminRequest query, String flag) {
        return query.number(flag, 0, 1, 0) == 1;
    }

    /** @param previewed if present, the znodes that have changed after this transaction are left out */
    Mono<PlannedRevert> plan(PastPages pages, PlannedRevert.Memory memory, @Nullable Zxid previewed) {
        PlannedRevert.Skipped skipped = new PlannedRevert.Skipped(skip, only, previewed);
        return deletion == null
                ? PlannedRevert.to(pages, Objects.requireNonNull(at), options, memory, skipped)
                : PlannedRevert.undelete(pages, deletion, options, memory, skipped);
    }

    String codeOf(PlannedRevert planned) {
        String zxid = Long.toString(planned.begun().value());
        return planned.plan().code() + (options.partial() ? "-" + zxid + "-" + checksum(planned.at(), zxid) : "");
    }

    /** Whether the code is that of a preview with exactly these writes. */
    static boolean isCodeOf(PlannedRevert planned, String code) {
        Matcher partial = PARTIAL_CODE.matcher(code);
        return planned.plan().code().equals(partial.matches() ? partial.group(1) : code);
    }

    /** Returns the zxid of the preview that issued the code; null unless that was a partial one with these parameters. */
    @Nullable Zxid previewedAt(String code) {
        Matcher partial = PARTIAL_CODE.matcher(code);
        return options.partial() && partial.matches() && partial.group(3).equals(checksum(at, partial.group(2)))
                ? AdminRequestException.validated(() -> new Zxid(Long.parseLong(partial.group(2))))
                : null;
    }

    /** Covers every parameter that decides what is written, so that a code reverts nothing that its preview has not shown. */
    private String checksum(@Nullable PointInTime point, String zxid) {
        String target = deletion == null ? PastJson.point(Objects.requireNonNull(point)) : deletion.toString();
        String selection = sorted(options.except()) + " " + sorted(skip) + " " + (only == null ? "all" : sorted(only));
        CRC32C checksum = new CRC32C();
        checksum.update(List.of(zxid, path, target, options.reopen(), options.overwrite(), selection)
                .toString()
                .getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(checksum.getValue());
    }

    private static String sorted(Collection<ZnodePath> paths) {
        return new TreeSet<>(paths).toString();
    }
}
