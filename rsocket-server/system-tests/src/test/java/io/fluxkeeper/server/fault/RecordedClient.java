package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.simulation.check.Call;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A client that sends one request at a time from its own thread, and records each request, its timing and its response.
 * It stops at the first request whose outcome is unknown.
 */
final class RecordedClient implements AutoCloseable {
    static final String REGISTER = "/register-";
    private static final int REGISTERS = 3;

    /**
     * One recorded request. Its session and cxid are known only after the log is read.
     *
     * @param number the write's sequence number, starting at 1; 0 for a read
     * @param before the highest zxid seen before the request
     */
    private record Line(
            long number,
            Function<@Nullable WriteStamp, ClientRequest> request,
            boolean linearizable,
            Zxid before,
            long invokedAt,
            long answeredAt,
            @Nullable ServerReply reply) {}

    private final int client;
    private final SplittableRandom random;
    private final FluxkeeperClient service;
    private final List<Line> lines = new ArrayList<>();
    private final Thread thread = new Thread(this::work, "recorded-client");
    private long writes;
    private Zxid seen = Zxid.ZERO;
    private volatile boolean stopping;
    private final AtomicLong answered = new AtomicLong();
    private volatile @Nullable Throwable failure;

    RecordedClient(int client, long seed, String... addresses) {
        this.client = client;
        random = new SplittableRandom(seed);
        service = FluxkeeperClient.builder()
                .singleSession()
                .addresses(addresses)
                .sessionTimeout(Duration.ofSeconds(20))
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        thread.start();
    }

    /** Returns the number of requests answered so far. */
    long answered() {
        return answered.get();
    }

    /** Returns the failure that stopped the client early, or null. */
    @Nullable Throwable failure() {
        return failure;
    }

    private void work() {
        try {
            while (!stopping) {
                once();
            }
        } catch (RuntimeException | InterruptedException e) {
            failure = e;
        }
    }

    private void once() throws InterruptedException {
        String path = REGISTER + random.nextInt(REGISTERS);
        ZnodePath znode = ZnodePath.of(path);
        byte[] value = ByteBuffer.allocate(8).putLong(random.nextLong()).array();
        int kind = random.nextInt(10);
        if (kind < 4) {
            int version = Operation.ANY_VERSION;
            write(
                    service.raw().set(path, value, version, false),
                    stamp -> new ClientRequest.SetData(znode, value, version, stamp));
        } else if (kind < 5) {
            write(
                    service.raw().create(path, value),
                    stamp -> new ClientRequest.Create(path, value, CreateMode.PERSISTENT, null, stamp));
        } else if (kind < 6 && random.nextInt(3) == 0) {
            write(service.raw().delete(path), stamp -> new ClientRequest.Delete(znode, Operation.ANY_VERSION, stamp));
        } else if (kind < 8) {
            long begun = System.nanoTime();
            if (ask(service.raw().sync(), 0, begun, false, stamp -> new ClientRequest.Sync(ReadStamp.NONE))) {
                ask(service.raw().get(path), 0, begun, true, stamp -> new ClientRequest.GetData(znode, ReadStamp.NONE));
            }
        } else {
            ask(
                    service.raw().get(path),
                    0,
                    System.nanoTime(),
                    false,
                    stamp -> new ClientRequest.GetData(znode, ReadStamp.NONE));
        }
        Thread.sleep(2);
    }

    private void write(Mono<? extends ServerReply> asked, Function<@Nullable WriteStamp, ClientRequest> request) {
        ask(asked, ++writes, System.nanoTime(), false, request);
    }

    /** @return whether the request was accepted */
    private boolean ask(
            Mono<? extends ServerReply> asked,
            long number,
            long begun,
            boolean linearizable,
            Function<@Nullable WriteStamp, ClientRequest> request) {
        ServerReply reply = null;
        try {
            reply = asked.block(SOON);
        } catch (RefusedException refused) {
            reply = ServerReply.Refused.of(refused.zxid(), refused.code(), refused.getMessage());
        } finally {
            lines.add(new Line(number, request, linearizable, seen, begun, System.nanoTime(), reply));
        }
        seen = Zxid.max(seen, reply.zxid());
        answered.incrementAndGet();
        return !(reply instanceof ServerReply.Refused);
    }

    /** Stops the client and waits for its last request to complete. */
    void stop() throws InterruptedException {
        stopping = true;
        thread.join(SOON.toMillis());
        if (thread.isAlive()) {
            throw new AssertionError("client " + client + " waits for an answer still");
        }
    }

    /** The zxid of the first write that was answered; null when none was. */
    @Nullable Zxid firstWrite() {
        return lines.stream()
                .filter(line -> line.number() > 0 && line.reply() != null)
                .map(line -> line.reply().zxid())
                .findFirst()
                .orElse(null);
    }

    /** @param session the session in which all requests ran */
    List<Call> calls(SessionId session) {
        List<Call> calls = new ArrayList<>();
        for (Line line : lines) {
            WriteStamp stamp = line.number() == 0 ? null : new WriteStamp(session, line.number(), 0);
            ClientRequest request = line.request().apply(stamp);
            Call call = new Call(client, session, request, line.invokedAt(), line.before(), line.linearizable());
            if (line.reply() != null) {
                call.answered(line.answeredAt(), line.reply());
            }
            calls.add(call);
        }
        return calls;
    }

    @Override
    public void close() {
        stopping = true;
        service.close().block(SOON);
    }
}
