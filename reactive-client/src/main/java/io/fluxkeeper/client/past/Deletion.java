package io.fluxkeeper.client.past;

import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The transactions whose deletes are to be undone, from the first to the last.
 *
 * @param truncated whether the deletion may have begun earlier, in a part of the past that is not kept
 */
public record Deletion(Zxid first, Zxid last, boolean truncated) {
    public Deletion {
        if (first.equals(Zxid.ZERO) || first.isAfter(last)) {
            throw new IllegalArgumentException(
                    "a deletion must be a range of zxids, such as 4:170-4:172, with the earlier one first");
        }
    }

    public static Deletion of(PastEvent event) {
        return new Deletion(event.first(), event.last(), event.truncated());
    }

    /** Parses {@link #toString}, or a single zxid. */
    public static Deletion parse(String text) {
        int dash = text.indexOf('-');
        return new Deletion(
                Zxid.parse(dash < 0 ? text : text.substring(0, dash)), Zxid.parse(text.substring(dash + 1)), false);
    }

    /** Returns this range with what the timeline knows about its start. */
    Deletion in(List<PastEvent> timeline) {
        return new Deletion(
                first,
                last,
                timeline.stream()
                        .anyMatch(event -> event.deletion()
                                && event.truncated()
                                && event.first().equals(first)));
    }

    /** Returns the deletion that a user means who names none. Empty if there is none, or if it or its start is in doubt. */
    public static Optional<PastEvent> obvious(List<PastEvent> timeline) {
        List<PastEvent> candidates = candidates(timeline);
        return candidates.stream()
                .findFirst()
                .filter(only -> candidates.size() == 1 && only.possibleStarts().isEmpty());
    }

    /** Returns the deletion of the root, or else the latest, and the others that may just as well be meant, newest first. */
    public static List<PastEvent> candidates(List<PastEvent> timeline) {
        List<PastEvent> deletions =
                timeline.stream().filter(PastEvent::deletion).toList();
        Optional<PastEvent> root = deletions.stream().filter(PastEvent::root).findFirst();
        return root
                .filter(event -> event.missing() > 0)
                .or(() -> deletions.stream().findFirst())
                .stream()
                .flatMap(chosen -> deletions.stream().filter(other -> other.equals(chosen) || rivals(other, chosen)))
                .toList();
    }

    /** A rival is later or nearby. Below the root it may also be larger, since the latest deletion may be a routine. */
    private static boolean rivals(PastEvent other, PastEvent chosen) {
        return other.missing() > 0
                && (chosen.timeMillis() - other.endMillis() <= PastEvent.NEARBY_MILLIS
                        || !chosen.root() && other.missing() > chosen.count());
    }

    /**
     * Finds the latest deletion of a subtree's root. Fails if its start is not kept.
     *
     * @param zxid if present, a transaction that must be part of the deletion
     */
    public static Mono<PastEvent> ofRoot(PastPages pages, @Nullable Zxid zxid) {
        return pages.timeline()
                .flatMapIterable(events -> events)
                .filter(event ->
                        event.root() && (zxid == null || !event.first().isAfter(zxid) && !zxid.isAfter(event.last())))
                .next()
                .doOnNext(event -> {
                    if (event.truncated()) {
                        throw new RefusedException(ServerReply.Refused.at(
                                event.last(),
                                ErrorCode.PAST_INCOMPLETE,
                                pages.path().value(),
                                "the start of the deletion of " + pages.path() + " is not kept, but only its last "
                                        + event.count() + " znodes"));
                    }
                });
    }

    @Override
    public String toString() {
        return first + "-" + last;
    }
}
