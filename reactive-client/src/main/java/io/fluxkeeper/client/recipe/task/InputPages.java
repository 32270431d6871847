package io.fluxkeeper.client.recipe.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.support.JsonCodec;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodeData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Splits a page of inputs without changing them. The worker that does so may have other classes than the submitter, and than
 * the worker that runs a task.
 */
record InputPages<I>(Run run, TypedCodec<I> codec) {
    /** Stands for an input that cannot be separated from its page. */
    private static final byte[] IN_PAGE = ZnodeData.text("fluxkeeper: this input must be read from its page");

    private static final JsonFactory JSON = Json.newFactory();

    /** Emits the data of each of the page's tasks, for {@link #decode}. */
    Mono<List<byte[]>> split(int page) {
        int count = run.plan().firstOf(page + 1) - run.plan().firstOf(page);
        return read(page).map(data -> {
            // Another codec need not encode a value in a list as it encodes the value alone.
            List<byte[]> inputs = codec.codec() instanceof JsonCodec ? List.of() : reencodedWithoutLoss(data);
            if (inputs.size() != count && writesPlainArrays()) {
                inputs = elementsOf(data);
            }
            return inputs.size() == count ? inputs : Collections.nCopies(count, IN_PAGE);
        });
    }

    /** Decodes a task's input, which may be null. */
    Mono<Optional<I>> decode(int task, byte @Nullable [] data) {
        if (!Arrays.equals(data, IN_PAGE)) {
            return Mono.just(Optional.ofNullable(codec.read(data)));
        }
        int page = run.plan().pageOf(task);
        return read(page)
                .retryWhen(Retries.of("reading the inputs of " + run.layout().run()))
                .map(all ->
                        Optional.ofNullable(decodeAll(all).get(task - run.plan().firstOf(page))));
    }

    private Mono<byte[]> read(int page) {
        return run.client()
                .raw()
                .get(run.layout().inputs(run.plan().id(), page))
                .map(read -> Objects.requireNonNullElse(read.data(), new byte[0]));
    }

    private List<I> decodeAll(byte[] page) {
        return Objects.requireNonNullElse(codec.list().read(page), List.of());
    }

    private List<byte[]> reencodedWithoutLoss(byte[] page) {
        try {
            List<I> inputs = decodeAll(page);
            return Arrays.equals(codec.list().rewrite(inputs), page)
                    ? inputs.stream().map(codec::rewrite).toList()
                    : List.of();
        } catch (IllegalArgumentException | LinkageError unreadable) {
            return List.of();
        }
    }

    /** False for a binary codec, and for one that wraps a list in its type's name. */
    private boolean writesPlainArrays() {
        try {
            return new String(codec.list().rewrite(new ArrayList<>()), UTF_8).matches("\\s*\\[\\s*]\\s*");
        } catch (IllegalArgumentException unsupported) {
            return false;
        }
    }

    /** Returns the exact bytes of a JSON array's elements; none if the page is not such an array. */
    @SuppressWarnings("MixedMutabilityReturnType")
    private static List<byte[]> elementsOf(byte[] page) {
        List<byte[]> elements = new ArrayList<>();
        try (JsonParser parser = JSON.createParser(page)) {
            boolean array = parser.nextToken() == JsonToken.START_ARRAY
                    && parser.currentLocation().getByteOffset() > 0;
            while (array && parser.nextToken() != JsonToken.END_ARRAY) {
                int from = (int) parser.currentTokenLocation().getByteOffset();
                parser.skipChildren().finishToken();
                elements.add(Arrays.copyOfRange(
                        page, from, (int) parser.currentLocation().getByteOffset()));
            }
            return elements;
        } catch (IOException notJson) {
            return List.of();
        }
    }
}
