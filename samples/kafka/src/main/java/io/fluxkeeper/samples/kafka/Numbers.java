package io.fluxkeeper.samples.kafka;

import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Produces the numbers 0, 1, 2, … to a topic until stopped. Number n goes to partition n modulo the partition count.
 */
final class Numbers implements AutoCloseable {
    private static final Duration PACE = Duration.ofMillis(5);
    /** How long the producer retries before it reports that a number was not delivered. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String topic;
    private final int partitions;
    private final KafkaProducer<Integer, Integer> producer;
    private final Thread thread = new Thread(this::produce, "producer");
    /** The numbers that Kafka has acknowledged. Synchronize on this set to access it. */
    private final BitSet acknowledged = new BitSet();

    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private volatile boolean isStopping;
    private volatile int sent;

    private Numbers(String bootstrapServers, String topic, int partitions) {
        this.topic = topic;
        this.partitions = partitions;
        this.producer = new KafkaProducer<>(
                Map.of(
                        ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        bootstrapServers,
                        ProducerConfig.ACKS_CONFIG,
                        "all",
                        ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                        (int) TIMEOUT.toMillis()),
                new IntegerSerializer(),
                new IntegerSerializer());
    }

    static Numbers produce(String bootstrapServers, String topic, int partitions) {
        Numbers numbers = new Numbers(bootstrapServers, topic, partitions);
        numbers.thread.setDaemon(true);
        numbers.thread.start();
        return numbers;
    }

    private void produce() {
        try {
            for (int number = 0; !isStopping; number++) {
                send(number);
                sent = number + 1;
                Thread.sleep(PACE.toMillis());
            }
            producer.flush();
        } catch (InterruptedException | RuntimeException failed) {
            failure.compareAndSet(null, failed);
        }
    }

    private void send(int number) {
        var _ = producer.send(new ProducerRecord<>(topic, number % partitions, number, number), (done, failed) -> {
            if (failed == null) {
                acknowledged(number);
            } else {
                failure.compareAndSet(null, failed);
            }
        });
    }

    private void acknowledged(int number) {
        synchronized (acknowledged) {
            acknowledged.set(number);
        }
    }

    /**
     * The count of numbers that Kafka has acknowledged.
     *
     * @throws IllegalStateException if a send has failed
     */
    int acknowledged() {
        Exception failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("the producer failed to send a number: " + failed.getMessage(), failed);
        }
        synchronized (acknowledged) {
            return acknowledged.cardinality();
        }
    }

    /** Stops producing, waits for all acknowledgements, and returns the count n. The numbers sent are 0 to n - 1. */
    int stop() throws InterruptedException {
        isStopping = true;
        thread.join(TIMEOUT.toMillis());
        int taken = acknowledged();
        if (thread.isAlive() || taken != sent) {
            throw new IllegalStateException("Kafka acknowledged only " + taken + " of " + sent + " numbers");
        }
        return taken;
    }

    @Override
    public void close() {
        isStopping = true;
        producer.close(Duration.ofSeconds(1));
    }
}
