package io.fluxkeeper.client;

import io.fluxkeeper.core.binary.NullableBytes;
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
 * Specifies a znode to create: {@code CreateSpec.of("/app/workers/w-").mode(EPHEMERAL).withParents()}. The spec is
 * validated when it is used.
 *
 * @param path in a sequential mode, the prefix before the sequence number, which may end with {@code /}
 * @param data null is distinct from empty; must not be modified before the response arrives
 * @param acl the access control list; null to inherit the parent's
 * @param timeToLive the service deletes the znode once it has no children and has not been modified for this long; null
 *     for no TTL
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

    /** Specifies a persistent znode without data, which inherits its parent's ACL. */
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

    /**
     * Returns a copy that also creates any missing parents, in the same transaction. The parents are persistent, have
     * no data, and get the same ACL as the new znode, or inherit theirs if it does.
     */
    public CreateSpec withParents() {
        return with(CreateOption.PARENTS);
    }

    /**
     * Returns a copy that does not fail if the znode already exists, provided that this client may read the znode. The
     * create then changes nothing and returns the existing stat. To detect this case, check whether the stat's
     * {@code czxid} is older than the response's {@code zxid}.
     */
    public CreateSpec orGet() {
        return with(CreateOption.OR_GET);
    }

    /** In a sequential mode, uses a 23-digit sequence number that is unique and increasing across the whole tree. */
    public CreateSpec withLongNumber() {
        return with(CreateOption.LONG_SEQUENCE);
    }

    /** Returns a copy with a different path. */
    CreateSpec at(ZnodePath other) {
        return new CreateSpec(other.value(), NullableBytes.of(data), mode, acl, timeToLive, options);
    }

    private CreateSpec with(CreateOption option) {
        Set<CreateOption> more = EnumSet.of(option);
        more.addAll(options);
        return new CreateSpec(path, NullableBytes.of(data), mode, acl, timeToLive, more);
    }

    /** @throws IllegalArgumentException if the spec is invalid */
    Operation.Create operation() {
        Long ttl = timeToLive == null ? null : timeToLive.toMillis();
        return new Operation.Create(path, NullableBytes.of(data), mode, acl, ttl, options);
    }
}
