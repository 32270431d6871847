package io.fluxkeeper.client.cli;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.support.SplitWrites;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.TransactionPacker;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.file.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SynchronousSink;
import reactor.core.scheduler.Schedulers;

@Command(
        name = "import",
        sortOptions = false,
        description = {
            "Reads a file written by `export` and creates its znodes in order, along with any missing parents.",
            "The znodes keep their ACL and kind, and are never more open than their destination.",
            "Stops at the first znode that exists or cannot be written; rerun with --overwrite to continue.",
            ""
        })
final class ImportCommand extends ServiceCommand {
    /**
     * The maximum number of lines per transaction. The import sends one transaction at a time, so if the service
     * rejects a line, no later line has been written.
     */
    private static final int BATCH_LINES_MAX = 200;

    private static final int BATCH_BYTES_MAX = 128 << 10;

    private static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    private static final List<String> FIELDS =
            List.of("path", "data", "dataBase64", "acl", "sequence", "container", "ttlMillis");

    @Option(
            names = "--overwrite",
            description = "Overwrite the data of existing znodes. Also overwrite a znode's ACL if the file specifies"
                    + " an ACL for it.")
    private boolean overwrite;

    @ArgGroup
    private CopiedAcls.Options acls = new CopiedAcls.Options();

    @Option(
            names = "--into",
            paramLabel = "PATH",
            converter = Arguments.PathConverter.class,
            description = "Import the subtree at this path instead of its original path (the first znode in the file).")
    private @Nullable ZnodePath into;

    @Parameters(index = "0", paramLabel = "FILE", description = "The file to import. Use - to read standard input.")
    private String file = DataOptions.STANDARD_INPUT;

    @Spec
    private @Nullable CommandSpec spec;

    /** The parse error that ended the import, or null. Written by the reader thread. */
    private volatile @Nullable String unreadable;

    /**
     * The path in the file's first line, which is the root of the exported subtree. With {@code --into}, the import
     * replaces this prefix with {@link #into} in every path.
     */
    private @Nullable String first;

    /** Why the first line that cannot be imported safely was refused, or null. */
    private volatile @Nullable RefusedException unsafe;

    /** Decides for each line whether it starts a new transaction. */
    private static final class Batching implements Predicate<ImportedLine> {
        private final TransactionPacker packer = new TransactionPacker(BATCH_LINES_MAX, BATCH_BYTES_MAX);
        private boolean afterRoot;

        @Override
        public boolean test(ImportedLine next) {
            boolean begins = packer.add(
                            List.of(new Operation.Create(next.path(), next.data(), CreateMode.PERSISTENT, next.acl())))
                    || afterRoot
                    || next.isRoot();
            afterRoot = next.isRoot();
            return begins;
        }
    }

    @Override
    int run(BlockingClient service) throws InterruptedException {
        AtomicInteger written = new AtomicInteger();
        try (InputStream in = open();
                JsonParser lines = JSON.createParser(in)) {
            FluxkeeperClient client = service.forWrites();

            Flux<ImportedLine> wanted =
                    Flux.<ImportedLine>generate(sink -> next(lines, sink)).subscribeOn(Schedulers.boundedElastic());
            SequenceCounters counters =
                    new SequenceCounters(client, environment().console());
            service.awaitEnd(new ImportDestination(client, acls, overwrite)
                    .resolve(wanted)
                    .doOnError(RefusedException.class, refused -> unsafe = refused)
                    .onErrorComplete(RefusedException.class) // an error would cancel the writes in flight
                    .bufferUntil(new Batching(), true)
                    .concatMap(batch -> {
                        batch.forEach(line -> counters.add(ZnodePath.of(line.path()), line.sequence()));
                        return write(client, batch).doOnNext(written::addAndGet).then(counters.raiseIfMany());
                    })
                    .then(counters.raiseAll())
                    .thenReturn(true));
            RefusedException refusal = unsafe;
            if (refusal != null) {
                throw refusal;
            }
            if (unreadable != null) {
                environment().console().printError(unreadable + "; " + written + " znodes were imported");
                return Cli.REFUSED;
            }
            if (written.get() == 0) {
                environment().console().printError("nothing was imported, because the input is empty");
                return Cli.REFUSED;
            }
            print(() -> written + " znodes", () -> new JsonLine().put("znodes", written.get()));
            return counters.hasFailed() ? Cli.REFUSED : Cli.OK;
        } catch (IOException failure) {
            throw usageError(FileErrors.unreadable(file, failure));
        } catch (NodeExistsException existing) {
            environment()
                    .console()
                    .printError(existing.getMessage() + "; " + written
                            + " znodes were already imported. Rerun with --overwrite to continue");
            return Cli.REFUSED;
        } catch (RefusedException refused) {
            environment().console().printError(written + " znodes were imported before the failure");
            if (Failures.isDenial(refused) && unsafe == null && written.get() > 0 && !acls.none) {
                environment().console().printError(CopiedAcls.DENIED_HINT);
            }
            throw refused;
        }
    }

    private InputStream open() throws IOException {
        if (!file.equals(DataOptions.STANDARD_INPUT)) {
            return Files.newInputStream(Path.of(file));
        }
        if (!environment().hasInput()) {
            throw usageError("cannot import from standard input in 'fluxkeeper shell'; name a file instead");
        }
        return environment().console().in();
    }

    /**
     * Emits the next line of the file. On a parse error, records the error and completes the stream normally. An error
     * signal would cancel the writes in flight, and the import could not count them.
     */
    private void next(JsonParser lines, SynchronousSink<ImportedLine> sink) {
        try {
            if (lines.nextToken() != null) {
                sink.next(parse(JSON.readTree(lines)));
                return;
            }
        } catch (JsonProcessingException noJson) {
            unreadable = place(lines) + "invalid JSON: " + noJson.getOriginalMessage();
        } catch (IOException | IllegalArgumentException wrong) {
            unreadable = place(lines) + wrong.getMessage();
        }
        sink.complete();
    }

    private String place(JsonParser lines) {
        return "line " + lines.currentLocation().getLineNr() + " of " + file + ": ";
    }

    /** Rejects unknown or mistyped fields: ignoring one could create a znode without its data or its ACL. */
    private static void requireKnownFields(JsonNode json) {
        json.fieldNames().forEachRemaining(name -> {
            if (!FIELDS.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown field " + JsonLine.quote(name) + "; valid fields: " + String.join(", ", FIELDS));
            }
            if (name.equals("sequence")) {
                if (!json.get(name).isInt() || json.get(name).intValue() < 0) {
                    throw new IllegalArgumentException(
                            "field 'sequence' must be a number from 0 to " + Integer.MAX_VALUE);
                }
            } else if (name.equals("container")) {
                if (!json.get(name).isBoolean()) {
                    throw new IllegalArgumentException("field 'container' must be true or false");
                }
            } else if (name.equals("ttlMillis")) {
                if (!json.get(name).isInt() && !json.get(name).isLong()
                        || json.get(name).longValue() < 1) {
                    throw new IllegalArgumentException("field 'ttlMillis' must be a positive number");
                }
            } else if (json.hasNonNull(name) && !json.get(name).isTextual()) {
                throw new IllegalArgumentException("field '" + name + "' must be a JSON string or null");
            }
        });
        if (json.hasNonNull("data") && json.hasNonNull("dataBase64")) {
            throw new IllegalArgumentException("an imported line must not have both 'data' and 'dataBase64'");
        }
    }

    private ImportedLine parse(JsonNode json) {
        JsonNode path = json.path("path");
        if (!path.isTextual()) {
            throw new IllegalArgumentException("an imported line must be a JSON object with a 'path', such as"
                    + " {\"path\":\"/a\",\"data\":\"text\"}");
        }
        requireKnownFields(json);
        JsonNode text = json.path("data");
        JsonNode base64 = json.path("dataBase64");
        byte[] data = base64.isTextual()
                ? Base64.getDecoder().decode(base64.textValue())
                : text.isTextual() ? text.textValue().getBytes(StandardCharsets.UTF_8) : null;
        JsonNode acl = json.path("acl");
        return new ImportedLine(
                moved(new ZnodePath(path.textValue()).value()),
                data,
                acl.isTextual() ? AclFormat.parse(acl.textValue()) : null,
                json.path("sequence").intValue(),
                json.path("container").booleanValue(),
                json.has("ttlMillis") ? json.get("ttlMillis").longValue() : null,
                null);
    }

    private String moved(String path) {
        if (into == null) {
            return path;
        }
        String target = into.value();
        String from = first == null ? path : first;
        first = from;
        String below = from.equals("/") ? path : path.substring(Math.min(path.length(), from.length()));
        if (!path.startsWith(from) || !below.isEmpty() && !below.startsWith("/")) {
            throw new IllegalArgumentException(path + " is not below " + from + ", the first znode of the file");
        }
        String moved = target.equals("/") ? below : below.equals("/") ? target : target + below;
        return moved.isEmpty() ? "/" : moved;
    }

    /**
     * Writes a batch and emits the number of lines written. If the batch is rejected, retries line by line to find the
     * offending one.
     */
    private Flux<Integer> write(FluxkeeperClient client, List<ImportedLine> batch) {
        return Flux.defer(() -> {
            AtomicInteger done = new AtomicInteger();
            Flux<Integer> oneByOne = Flux.defer(() -> Flux.fromIterable(batch).skip(done.get()))
                    .concatMap(znode -> write(client, znode).thenReturn(1));
            return batch.size() == 1
                    ? oneByOne
                    : SplitWrites.send(batch, part -> writeTogether(client, part))
                            .doOnNext(done::addAndGet)
                            .onErrorResume(RefusedException.class, refused -> oneByOne);
        });
    }

    private Mono<Integer> writeTogether(FluxkeeperClient client, List<ImportedLine> batch) {
        return Flux.fromIterable(batch)
                .flatMapSequential(znode -> isToBeReplaced(client, znode).map(existing -> Map.entry(znode, existing)))
                .reduceWith(
                        client::multi,
                        (multi, line) -> line.getValue()
                                ? replace(multi, line.getKey())
                                : multi.create(line.getKey().spec()))
                .flatMap(MultiBuilder::run)
                .thenReturn(batch.size());
    }

    private Mono<Boolean> isToBeReplaced(FluxkeeperClient client, ImportedLine znode) {
        return overwrite ? client.raw().exists(znode.path()).hasElement() : Mono.just(false);
    }

    private Mono<Void> write(FluxkeeperClient client, ImportedLine znode) {
        if (znode.isRoot()) { // the root always exists
            return overwrite ? replace(client, znode) : Mono.empty();
        }
        Mono<Void> created = client.raw().create(znode.spec()).then();
        return overwrite
                ? created.onErrorResume(NodeExistsException.class, existing -> replace(client, znode))
                : created;
    }

    private static Mono<Void> replace(FluxkeeperClient client, ImportedLine znode) {
        AclText acl = znode.changedAcl();
        if (znode.isRoot() && znode.data() == null) {
            return acl == null
                    ? Mono.empty()
                    : client.raw()
                            .setAcl(znode.path(), acl.unlessOpen(), Operation.ANY_VERSION)
                            .then();
        }
        return acl == null
                ? client.raw().set(znode.path(), znode.data()).then()
                : replace(client.multi(), znode).run().then();
    }

    private static MultiBuilder replace(MultiBuilder multi, ImportedLine znode) {
        AclText acl = znode.changedAcl();
        MultiBuilder set = multi.set(znode.path(), znode.data(), Operation.ANY_VERSION);
        return acl == null ? set : set.setAcl(znode.path(), acl.unlessOpen(), Operation.ANY_VERSION);
    }

    private ParameterException usageError(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
