package io.fluxkeeper.client;

import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.binary.NullableBytes;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Collects the operations of a multi, each of which sees the effects of those before it. Not thread-safe. */
public final class MultiBuilder {
    private final FluxkeeperClient client;
    private final List<Operation> operations = new ArrayList<>();
    private @Nullable IllegalArgumentException validationError;

    MultiBuilder(FluxkeeperClient client) {
        this.client = client;
    }

    public MultiBuilder create(String path, byte @Nullable [] data, CreateMode mode) {
        return add(() -> new Operation.Create(path, NullableBytes.of(data), mode, null));
    }

    /** @param acl the access control list; null to inherit the parent's */
    public MultiBuilder create(String path, byte @Nullable [] data, CreateMode mode, @Nullable List<Acl> acl) {
        return add(() -> new Operation.Create(path, NullableBytes.of(data), mode, acl));
    }

    public MultiBuilder create(CreateSpec spec) {
        return add(spec::operation);
    }

    /** Creates a znode with text or a typed value. */
    public MultiBuilder create(String path, Object value, CreateMode mode) {
        return create(CreateSpec.of(path).mode(mode), value);
    }

    /** Creates the znode described by the spec, with text or a typed value as its data. */
    public MultiBuilder create(CreateSpec spec, Object value) {
        return add(() -> spec.data(client.encode(value)).operation());
    }

    /** @param version the expected ACL version, or -1 for any */
    public MultiBuilder setAcl(String path, @Nullable List<Acl> acl, int version) {
        return add(() -> new Operation.SetAcl(ZnodePath.of(path), acl, version));
    }

    /** @param version the expected version, or -1 for any */
    public MultiBuilder set(String path, byte @Nullable [] data, int version) {
        return add(() -> new Operation.SetData(ZnodePath.of(path), NullableBytes.of(data), version));
    }

    /** Like {@link #set(String, byte[], int)}, with text or a typed value. */
    public MultiBuilder set(String path, Object value, int version) {
        return add(() -> new Operation.SetData(ZnodePath.of(path), client.encode(value), version));
    }

    /** Sets bytes, text or a typed value, regardless of the version. */
    public MultiBuilder set(String path, Object value) {
        return set(path, value, Operation.ANY_VERSION);
    }

    /**
     * Sets bytes, text or a typed value, or creates the znode and its parents if it does not exist. The path must lie
     * outside {@code /zookeeper}.
     */
    public MultiBuilder put(String path, Object value) {
        return add(() -> new RecipeOperation.Put(ZnodePath.of(path), client.encode(value)));
    }

    /** Like {@link #getAndSet(String, byte[], int)}, with text or a typed value. */
    public MultiBuilder getAndSet(String path, Object value, int version) {
        return add(() -> new Operation.SetData(ZnodePath.of(path), client.encode(value), version, true));
    }

    /** Like {@link #set}, but the result includes the previous value. */
    public MultiBuilder getAndSet(String path, byte @Nullable [] data, int version) {
        return add(() -> new Operation.SetData(ZnodePath.of(path), NullableBytes.of(data), version, true));
    }

    /** Like {@link #delete}, but the result includes the previous value. */
    public MultiBuilder getAndDelete(String path, int version) {
        return add(() -> new Operation.Delete(ZnodePath.of(path), version, true));
    }

    /** @param version the expected version, or -1 for any */
    public MultiBuilder delete(String path, int version) {
        return add(() -> new Operation.Delete(ZnodePath.of(path), version));
    }

    /**
     * Deletes a subtree in reverse path order, up to 1,000 znodes in the whole multi.
     *
     * @param whole if true, the multi fails if any znodes would remain; otherwise the result says whether any remain
     */
    public MultiBuilder deleteSubtree(String path, boolean whole) {
        return add(() -> new Operation.DeleteSubtree(ZnodePath.of(path), whole));
    }

    /**
     * Fails the multi unless the znode exists with the given version.
     *
     * @param version -1 for any
     */
    public MultiBuilder check(String path, int version) {
        return add(() -> new Operation.Check(ZnodePath.of(path), version));
    }

    /** Adds operations of the protocol, such as the checks of a fence. */
    public MultiBuilder addAll(List<? extends Operation> more) {
        operations.addAll(more);
        return this;
    }

    /**
     * Returns a copy that begins with the checks of a fence. Not part of the API.
     *
     * @param owner the client whose root the checks refer to
     * @hidden
     */
    public MultiBuilder fencedBy(FluxkeeperClient owner, List<Operation> checks) {
        boolean sameRoot = client.root().equals(owner.root());
        if (!sameRoot && !client.root().isRoot()) {
            throw new IllegalArgumentException("a write of a client with the root " + client.root()
                    + " cannot be fenced by a lock of a client with the root " + owner.root());
        }
        MultiBuilder fenced = new MultiBuilder(client)
                .addAll(sameRoot ? checks : owner.raw().absolute(checks))
                .addAll(operations);
        fenced.validationError = validationError;
        return fenced;
    }

    /**
     * Adds a recipe's operation, which needs the client's codec. Not part of the API.
     *
     * @hidden
     */
    public MultiBuilder addFor(Function<FluxkeeperClient, Operation> operation) {
        return add(() -> operation.apply(client));
    }

    /** Applies the operations atomically. Nothing is sent until the result is subscribed to. */
    public Mono<Outcome> run() {
        return validationError != null
                ? Mono.error(ErrorResponses.badArguments(validationError))
                : client.raw().multi(operations).map(done -> new Outcome(done.zxid(), true, done.results()));
    }

    List<Operation> operations() {
        return List.copyOf(operations);
    }

    /** The validation error of the first invalid operation, or null. */
    @Nullable IllegalArgumentException validationError() {
        return validationError;
    }

    /** Defers a validation error to {@link #run}, so that it arrives as an error signal as with any other call. */
    private MultiBuilder add(java.util.function.Supplier<Operation> operation) {
        try {
            operations.add(operation.get());
        } catch (IllegalArgumentException refused) {
            validationError = validationError == null ? refused : validationError;
        }
        return this;
    }
}
