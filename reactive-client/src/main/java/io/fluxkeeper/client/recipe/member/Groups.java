package io.fluxkeeper.client.recipe.member;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Group membership. A group is a path, and each member is an ephemeral child znode named after the member.
 *
 * <pre>{@code
 * Groups groups = Groups.of(client);
 * groups.join("/workers", "worker-7", null).subscribe();
 * groups.members("/workers").subscribe(workers -> ...);
 * }</pre>
 */
public final class Groups {
    private final FluxkeeperClient client;

    private Groups(FluxkeeperClient client) {
        this.client = client;
    }

    public static Groups of(FluxkeeperClient client) {
        return new Groups(client);
    }

    /**
     * Joins a group until {@link Membership#leave} is called or the client is closed. A lasting client rejoins in each
     * new session. Emits once the member is visible. If the name is taken, for example by a killed earlier run of this
     * program, waits until that member is gone. Cancelling before then leaves no znode behind.
     *
     * @param name the member's name, a single path segment
     * @param data the data that other clients see; must not be modified afterwards
     */
    public Mono<Membership> join(String path, String name, byte @Nullable [] data) {
        return Mono.from(checked(() -> {
            if (client.sessionTimeout().isZero()) {
                throw new IllegalArgumentException("a group member needs a session; this client has none");
            }
            ZnodePath member = ZnodePath.of(path).child(name);
            if (name.isEmpty() || name.indexOf('/') >= 0) {
                throw new IllegalArgumentException("a member name must be a single path segment, not \"" + name + "\"");
            }
            return Membership.join(client, member, data);
        }));
    }

    /**
     * Streams the members, sorted by name: the current list, then every change. A slow subscriber gets the latest. The
     * list is empty while the group does not exist.
     */
    public Flux<List<Member>> members(String path) {
        return Flux.from(checked(() -> Children.of(client, ZnodePath.of(path)).map(Groups::members)));
    }

    private static List<Member> members(List<Children.Child> children) {
        return children.stream()
                .map(child -> new Member(
                        child.name(),
                        child.data(),
                        child.stat().ephemeralOwner(),
                        child.stat().czxid().value()))
                .toList();
    }

    static <T> Publisher<T> checked(Supplier<? extends Publisher<T>> call) {
        try {
            return call.get();
        } catch (IllegalArgumentException wrong) {
            return Mono.error(
                    new BadRequestException(ErrorCode.BAD_ARGUMENTS, String.valueOf(wrong.getMessage()), wrong));
        }
    }
}
