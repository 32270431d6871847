package io.fluxkeeper.client;

import io.fluxkeeper.client.connection.NullableBytes;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Collects the operations of a multi, each of which sees the effects of those before it. Not thread-safe. */
public final class MultiBuilder {
    private final FluxkeeperClient client;
    private final List<Operation> operations = new ArrayList<>();
    private @Nullable IllegalArgumentException wrong;

    MultiBuilder(FluxkeeperClient client) {
        this.client = client;
    }

    public MultiBuilder create(String path, byte @Nullable [] data, CreateMode mode) {
        return add(() -> new Operation.Create(path, NullableBytes.of(data), mode, null));
    }

    /** @param acl who may do what; null to let everybody do everything */
    public MultiBuilder create(String path, byte @Nullable [] data, CreateMode mode, @Nullable List<Acl> acl) {
        return add(() -> new Operation.Create(path, NullableBytes.of(data), mode, acl));
    }

    public MultiBuilder create(CreateSpec spec) {
        return add(spec::operation);
    }

    /** @param version the expected one of the access control list, -1 for any */
    public MultiBuilder setAcl(String path, @Nullable List<Acl> acl, int version) {
        return add(() -> new Operation.SetAcl(ZnodePath.of(path), acl, version));
    }

    /** @param version the expected one, -1 for any */
    public MultiBuilder set(String path, byte @Nullable [] data, int version) {
        return add(() -> new Operation.SetData(ZnodePath.of(path), NullableBytes.of(data), version));
    }

    /** Like {@link #set}; the result has what was there. */
    public MultiBuilder getAndSet(String path, byte @Nullable [] data, int version) {
        return add(() -> new Operation.SetData(ZnodePath.of(path), NullableBytes.of(data), version, true));
    }

    /** Like {@link #delete}; the result has what was there. */
    public MultiBuilder getAndDelete(String path, int version) {
        return add(() -> new Operation.Delete(ZnodePath.of(path), version, true));
    }

    /** @param version the expected one, -1 for any */
    public MultiBuilder delete(String path, int version) {
        return add(() -> new Operation.Delete(ZnodePath.of(path), version));
    }

    /**
     * Also deletes everything below it, the last znodes first, up to 1,000 in the whole multi.
     *
     * @param whole fails the multi if any remain; otherwise the result says so
     */
    public MultiBuilder deleteSubtree(String path, boolean whole) {
        return add(() -> new Operation.DeleteSubtree(ZnodePath.of(path), whole));
    }

    /** Fails the multi unless the znode exists with that version. @param version -1 for any */
    public MultiBuilder check(String path, int version) {
        return add(() -> new Operation.Check(ZnodePath.of(path), version));
    }

    /** Applies all of them, or none. Cold. */
    public Mono<Outcome> run() {
        return commit().map(done -> new Outcome(done.zxid(), true, done.results()));
    }

    /** Like {@link #run}, with the service's whole reply. The results are in the order of the operations. */
    public Mono<ServerReply.MultiDone> commit() {
        return wrong != null ? Mono.error(FluxkeeperClient.badArguments(wrong)) : client.multi(operations);
    }

    List<Operation> operations() {
        return List.copyOf(operations);
    }

    /** The first operation that could not be added; null for none. */
    @Nullable IllegalArgumentException wrong() {
        return wrong;
    }

    /** {@link #commit} reports what is wrong with an operation, as any other call does. */
    private MultiBuilder add(java.util.function.Supplier<Operation> operation) {
        try {
            operations.add(operation.get());
        } catch (IllegalArgumentException refused) {
            wrong = wrong == null ? refused : wrong;
        }
        return this;
    }
}
