package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.Arguments;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Group membership. Each member is an ephemeral child of the path, named after the member. Immutable. */
public final class Group {
    private final ZnodePath path;

    private Group(ZnodePath path) {
        this.path = path;
    }

    /** @throws IllegalArgumentException if the path is invalid */
    public static Group of(String path) {
        return new Group(ZnodePath.of(path));
    }

    /**
     * Joins a group until {@link Membership#leave} is called or the client is closed. A lasting client rejoins in each
     * new session. Emits once the member is visible. If the name is taken, for example by a killed process whose
     * session has not expired yet, waits until that member is gone. Cancelling the result leaves the group.
     * If this client joins twice under one name, the memberships share a znode, which one recreates if the other leaves.
     *
     * @param name the member's name, a single path segment; see {@link io.fluxkeeper.core.znode.ZnodeNames}
     * @param data the data that other clients see; must not be modified afterwards
     */
    public Mono<Membership> join(FluxkeeperClient client, String name, byte @Nullable [] data) {
        return Mono.from(Arguments.checked(() -> {
            if (client.sessionTimeout().isZero()) {
                throw new IllegalArgumentException(
                        "a group member needs a session, but this client was built withoutSession()");
            }
            return Membership.join(client, path.child(name), data);
        }));
    }

    /** Like {@link #join(FluxkeeperClient, String, byte[])}, with text or a typed value. */
    public Mono<Membership> join(FluxkeeperClient client, String name, Object value) {
        return Mono.from(Arguments.checked(() -> join(client, name, client.encode(value))));
    }

    /**
     * Streams the members, sorted by name: the current list, then every change. A slow subscriber gets the latest. The
     * list is empty while the group does not exist.
     */
    public Flux<List<Member>> members(FluxkeeperClient client) {
        return Children.of(client, path).map(Group::toMembers);
    }

    private static List<Member> toMembers(List<Children.Child> children) {
        return children.stream()
                .map(child -> new Member(
                        child.name(),
                        child.data(),
                        child.stat().ephemeralOwner(),
                        child.stat().czxid().value()))
                .toList();
    }

    @Override
    public String toString() {
        return path.value();
    }
}
