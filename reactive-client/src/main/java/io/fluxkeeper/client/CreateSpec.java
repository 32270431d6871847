package io.fluxkeeper.client;

import io.fluxkeeper.client.connection.NullableBytes;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which znode to create, and how: {@code CreateSpec.of("/app/workers/w-").mode(EPHEMERAL).withParents()}. What is wrong
 * with it is reported when it is used.
 *
 * @param path in a sequential mode without the number; it may then end with {@code /}
 * @param data null differs from empty; do not change it before the reply
 * @param acl who may do what; null to let everybody do everything
 * @param timeToLive the service deletes the znode when nobody has set it for so long and it has no children; null for
 *     never
 */
public record CreateSpec(
        String path,
        byte @Nullable [] data,
        CreateMode mode,
        @Nullable List<Acl> acl,
        @Nullable Duration timeToLive,
        Set<CreateOption> options) {
    public CreateSpec {
        options = Set.copyOf(options);
    }

    /** A persistent znode without data, open to all. */
    public static CreateSpec of(String path) {
        return new CreateSpec(path, NullableBytes.of(null), CreateMode.PERSISTENT, null, null, Set.of());
    }

    public CreateSpec data(byte @Nullable [] bytes) {
        return new CreateSpec(path, NullableBytes.of(bytes), mode, acl, timeToLive, options);
    }

    public CreateSpec mode(CreateMode wanted) {
        return new CreateSpec(path, NullableBytes.of(data), wanted, acl, timeToLive, options);
    }

    public CreateSpec acl(@Nullable List<Acl> entries) {
        return new CreateSpec(path, NullableBytes.of(data), mode, entries, timeToLive, options);
    }

    public CreateSpec timeToLive(@Nullable Duration time) {
        return new CreateSpec(path, NullableBytes.of(data), mode, acl, time, options);
    }

    /** Also creates missing parents, in the same transaction: persistent, without data, with the same ACL. */
    public CreateSpec withParents() {
        return with(CreateOption.PARENTS);
    }

    /**
     * If the znode exists and this client may read it, the reply has its stat, and nothing changes. The {@code czxid} there
     * is older than the reply's {@code zxid} then.
     */
    public CreateSpec orGet() {
        return with(CreateOption.OR_GET);
    }

    /** For a sequential mode: a number of 23 digits, unique in the whole tree and higher than all before. */
    public CreateSpec withLongNumber() {
        return with(CreateOption.LONG_SEQUENCE);
    }

    /** The same at another path. */
    CreateSpec at(ZnodePath other) {
        return new CreateSpec(other.value(), NullableBytes.of(data), mode, acl, timeToLive, options);
    }

    private CreateSpec with(CreateOption option) {
        Set<CreateOption> more = EnumSet.of(option);
        more.addAll(options);
        return new CreateSpec(path, NullableBytes.of(data), mode, acl, timeToLive, more);
    }

    /** @throws IllegalArgumentException that says what is wrong */
    Operation.Create operation() {
        Long ttl = timeToLive == null ? null : timeToLive.toMillis();
        return new Operation.Create(path, NullableBytes.of(data), mode, acl, ttl, options);
    }
}
