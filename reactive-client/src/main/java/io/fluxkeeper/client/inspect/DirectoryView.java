package io.fluxkeeper.client.inspect;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.client.inspect.Participant.State;
import io.fluxkeeper.client.inspect.Recipe.Kind;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ServerReply.Listed;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the recipes that consist of a znode's direct children: locks, elections, groups and services. It is fed one
 * page at a time, and keeps only the first participants. Not thread-safe.
 */
final class DirectoryView {
    /** Holders are counted among this many contenders, even if fewer are listed. */
    static final int COUNTED_MIN = 100;

    /** A lock znode with more data than this is kept without it, and so without a name. */
    private static final int NAME_BYTES_MAX = 4 << 10;

    private final ZnodePath path;
    private final int max;
    private final LockQueueView lock;
    private final List<Participant> members = new ArrayList<>();
    private long memberCount;
    private long instanceCount;
    private long unreadableContenders;

    /** @param max how many participants to list */
    DirectoryView(ZnodePath path, int max) {
        this.path = path;
        this.max = max;
        this.lock = new LockQueueView(Math.max(max, COUNTED_MIN));
    }

    void add(Listed page) {
        for (ListedChild child : page.children()) {
            byte[] data = child.data();
            if (child.stat() == null) {
                boolean contender = LockNodeName.hasKnownPrefix(child.name()) && LockNodeName.of(child.name()) != null;
                unreadableContenders += contender ? 1 : 0;
            } else if (LockQueueView.isLockZnode(child, page.stat()) && !QueueReader.isCuratorElement(child.name())) {
                boolean large = data != null && data.length > NAME_BYTES_MAX;
                lock.add(large ? new ListedChild(child.name(), null, child.stat()) : child);
            } else if (!LockQueueView.isTwin(child.name())) {
                addIfMember(child);
            }
        }
    }

    private void addIfMember(ListedChild child) {
        String address = instanceAddress(child);
        if (address == null && !Listings.isEphemeral(child)) {
            return;
        }
        memberCount++;
        instanceCount += address == null ? 0 : 1;
        if (members.size() < max) {
            String detail = Objects.requireNonNullElse(address, "");
            members.add(new Participant(State.MEMBER, Listings.stat(child), child.name(), detail).shortened());
        }
    }

    /** Returns the address of a service instance in Curator's format; null if the child is none. */
    private static @Nullable String instanceAddress(ListedChild child) {
        byte[] data = child.data();
        JsonNode json = data == null || data.length == 0 || data[0] != '{' ? null : Json.parse(data);
        if (json == null
                || !json.has("name")
                || !json.has("address")
                || !json.path("id").asText().equals(child.name())) {
            return null;
        }
        JsonNode port = json.path("port").isNumber() ? json.path("port") : json.path("sslPort");
        return json.path("address").asText()
                + (port.isNumber() ? ":" + port.asInt() : "")
                + (json.path("enabled").asBoolean(true) ? "" : " (disabled)");
    }

    /** Returns the lock and the group at this path, as far as they have participants. */
    List<Recipe> recipes() {
        List<Recipe> recipes = new ArrayList<>();
        if (lock.size() + unreadableContenders > 0) {
            LockReader.Contenders contenders = new LockReader.Contenders(lock.participants(), lock.size());
            recipes.add(unreadableContenders == 0 ? lock(lock.kind(), path, contenders, max) : partlyUnreadableLock());
        }
        if (memberCount > 0) {
            boolean service = instanceCount > 0;
            recipes.add(new Recipe.Builder(service ? Kind.SERVICE : Kind.GROUP, path)
                    .count(service ? "instances" : "members", memberCount)
                    .build(members, memberCount, max));
        }
        return recipes;
    }

    static Recipe lock(Kind kind, ZnodePath path, LockReader.Contenders contenders, int max) {
        List<Participant> first = contenders.first();
        long holders = first.stream().filter(Participant::holds).count();
        Recipe.Builder recipe = new Recipe.Builder(kind, path);
        if (holders == first.size() && holders < contenders.size()) {
            recipe.count("contenders", contenders.size()); // The holders may continue beyond those that were kept.
        } else {
            recipe.count("holders", holders).count("waiters", contenders.size() - holders);
        }
        return recipe.build(first, contenders.size(), max);
    }

    /** An unreadable znode may be ahead of all readable ones, so none of those may be reported as the holder. */
    private Recipe partlyUnreadableLock() {
        long total = lock.size() + unreadableContenders;
        return new Recipe.Builder(lock.kind(), path)
                .count("contenders", total)
                .problem("the holder is unknown, because you may not read all contenders")
                .build(
                        lock.participants().stream()
                                .map(each -> each.with(State.QUEUED))
                                .toList(),
                        total,
                        max);
    }
}
