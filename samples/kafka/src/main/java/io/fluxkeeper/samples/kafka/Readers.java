package io.fluxkeeper.samples.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;

/** Consumes the numbers, either live in a consumer group or again from the start of the topic. */
final class Readers implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final KafkaConsumer<Integer, Integer> consumer;
    private final Thread thread;
    /** The numbers consumed so far. Synchronize on this set to access it. */
    private final BitSet seen = new BitSet();

    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private volatile boolean isStopping;

    private Readers(String bootstrapServers, String topic) {
        consumer = consumer(bootstrapServers, Map.of(ConsumerConfig.GROUP_ID_CONFIG, "readers"));
        thread = new Thread(() -> follow(topic), "consumer");
    }

    /** Starts consuming the topic in a consumer group, whose offsets Kafka stores. */
    static Readers follow(String bootstrapServers, String topic) {
        Readers readers = new Readers(bootstrapServers, topic);
        readers.thread.setDaemon(true);
        readers.thread.start();
        return readers;
    }

    private void follow(String topic) {
        try (consumer) {
            consumer.subscribe(List.of(topic));
            while (!isStopping) {
                for (ConsumerRecord<Integer, Integer> record : consumer.poll(POLL)) {
                    synchronized (seen) {
                        seen.set(record.value());
                    }
                }
            }
        } catch (RuntimeException failed) {
            failure.set(failed);
        }
    }

    /** The count of distinct numbers consumed so far. */
    int seen() {
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw new IllegalStateException("the consumer failed: " + failed.getMessage(), failed);
        }
        synchronized (seen) {
            return seen.cardinality();
        }
    }

    /** Reads every partition from its start to its current end, and returns the numbers in stored order. */
    static List<List<Integer>> readAgain(String bootstrapServers, String topic, int partitions) {
        List<TopicPartition> all = IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        List<List<Integer>> numbers = IntStream.range(0, partitions)
                .<List<Integer>>mapToObj(partition -> new ArrayList<>())
                .toList();
        try (KafkaConsumer<Integer, Integer> consumer = consumer(bootstrapServers, Map.of())) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all, TIMEOUT);
            long end = System.nanoTime() + TIMEOUT.toNanos();
            while (ends.entrySet().stream()
                    .anyMatch(last -> consumer.position(last.getKey(), TIMEOUT) < last.getValue())) {
                if (System.nanoTime() - end > 0) {
                    throw new IllegalStateException("could not re-read the topic within " + TIMEOUT.toSeconds() + " s");
                }
                for (ConsumerRecord<Integer, Integer> record : consumer.poll(POLL)) {
                    numbers.get(record.partition()).add(record.value());
                }
            }
        }
        return numbers;
    }

    private static KafkaConsumer<Integer, Integer> consumer(String bootstrapServers, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        return new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer());
    }

    @Override
    public void close() throws InterruptedException {
        isStopping = true;
        thread.join(TIMEOUT.toMillis());
    }
}
