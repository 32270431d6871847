package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.journal.BlobWriter;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.server.loop.BlobTasks;
import io.fluxkeeper.server.loop.Mailbox;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Copies individual blobs between peers, on a separate RSocket stream of their link. The request lists blob references.
 * The response contains the blobs that the responding peer can read, split into parts. Each part starts with its blob's
 * reference.
 */
final class BlobTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(BlobTransfer.class);

    /** The metadata that marks a blob request. A snapshot request has no metadata. */
    private static final byte[] MARK = {'V'};

    private static final int PARTS_IN_FLIGHT = 8;

    /** If the other peer sends nothing for this long, the fetch ends as if that peer had no copy of the blobs. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private final BlobTasks values;
    private final Mailbox mailbox;

    /**
     * Runs work on the blob thread. The scheduler wraps a plain executor, so that cancellation does not interrupt the
     * thread. An interrupt would close the file channel.
     */
    private final Scheduler valueThread;

    BlobTransfer(BlobTasks values, Mailbox mailbox) {
        this.values = values;
        this.mailbox = mailbox;
        this.valueThread = Schedulers.fromExecutor(values);
    }

    static boolean isRequest(Payload payload) {
        return payload.hasMetadata() && payload.getMetadata().equals(ByteBuffer.wrap(MARK));
    }

    /** Answers another peer's request. */
    Flux<Payload> send(BinaryReader request) {
        return Flux.defer(() -> Flux.fromIterable(namesIn(request)))
                .concatMap(
                        name -> Mono.fromCallable(() -> values.readForPeer(name))
                                .subscribeOn(valueThread)
                                .flatMapMany(value -> parts(name, value)),
                        0);
    }

    private static List<BlobRef> namesIn(BinaryReader request) {
        List<BlobRef> names = new ArrayList<>();
        while (request.remaining() > 0) {
            names.add(BlobRef.read(request));
        }
        return names;
    }

    private static Flux<Payload> parts(BlobRef name, byte[] value) {
        int size = ChunkParts.PART_BYTES_MAX;
        return Flux.range(0, (value.length + size - 1) / size).map(part -> {
            int length = Math.min(size, value.length - part * size);
            BinaryWriter frame = name.writeTo(new BinaryWriter(BlobRef.BYTES + length));
            return DefaultPayload.create(
                    frame.writeRaw(value, part * size, length).toByteArray());
        });
    }

    /**
     * Starts fetching blobs from another peer. Never blocks.
     *
     * @param link the link to that peer, or null if the link is down
     */
    void fetch(ReplicaEffect.FetchBlobs wanted, @Nullable PeerLink link) {
        if (link == null) {
            mailbox.internal(new ReplicaInput.FetchEnded());
            return;
        }
        Receiver receiver = new Receiver(wanted);
        link.onLoop(() -> request(wanted.names(), link)
                .publishOn(valueThread, PARTS_IN_FLIGHT)
                .doOnNext(receiver::accept)
                .subscribe(part -> {}, receiver::end, () -> receiver.end(null)));
    }

    private static Flux<BinaryReader> request(List<BlobRef> names, PeerLink link) {
        RSocket requester = link.requester();
        if (requester == null || link.isClosed()) {
            return Flux.empty();
        }
        BinaryWriter request = new BinaryWriter(names.size() * BlobRef.BYTES);
        names.forEach(name -> name.writeTo(request));
        return requester
                .requestStream(DefaultPayload.create(request.toByteArray(), MARK))
                .map(PeerLink::copyAndRelease)
                .timeout(SILENCE_MAX);
    }

    /** Assembles and verifies the blobs of one fetch, on the blob thread. */
    private final class Receiver {
        private final ReplicaEffect.FetchBlobs wanted;
        private final BlobWriter writer = values.writer();
        private byte[] value = {};
        private int filled;
        private int received;
        private @Nullable IOException writeFailure;

        Receiver(ReplicaEffect.FetchBlobs wanted) {
            this.wanted = wanted;
        }

        void accept(BinaryReader part) {
            BlobRef name = BlobRef.read(part);
            if (!wanted.names().contains(name) || part.remaining() > name.length() - filled) {
                throw new MalformedBytesException("The other peer sent large-value data that was not requested");
            }
            byte[] bytes = part.readRaw(part.remaining());
            value = value.length == name.length() ? value : Arrays.copyOf(value, name.length());
            System.arraycopy(bytes, 0, value, filled, bytes.length);
            filled += bytes.length;
            if (filled == value.length) {
                filled = 0;
                store(name);
            }
        }

        private void store(BlobRef name) {
            if (!name.matches(value)) {
                throw new MalformedBytesException("The checksum of the received large value " + name + " is wrong");
            }
            try {
                if (writeFailure == null) {
                    writer.add(name, value);
                    received++;
                }
            } catch (IOException failure) {
                writeFailure = failure;
            }
        }

        /** Finishes the fetch. Blobs that have arrived are kept even if the stream failed. */
        void end(@Nullable Throwable failure) {
            if (failure != null) {
                LOG.warn(
                        "Could not fetch copies of damaged values from peer {}: {}",
                        wanted.from(),
                        PeerLink.reasonOf(failure));
            }
            try (writer) {
                if (writeFailure != null) {
                    throw writeFailure;
                }
                writer.publish();
                if (received > 0) {
                    LOG.warn(
                            "Repaired {} damaged value(s) with copies from peer {}; check this peer's disk",
                            received,
                            wanted.from());
                }
            } catch (IOException storeFailure) {
                LOG.error("Could not store repaired values; check this peer's disk: {}", storeFailure.getMessage());
            }
            mailbox.internal(new ReplicaInput.FetchEnded());
        }
    }
}
