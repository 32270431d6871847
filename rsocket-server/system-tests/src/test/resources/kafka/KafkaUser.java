import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Run with Kafka's jars: creates the topic WORD, sends WORD to every topic, and prints what each has. Arguments: BROKER WORD. */
public class KafkaUser {
    public static void main(String[] args) throws Exception {
        Map<String, Object> broker = Map.of("bootstrap.servers", args[0], "default.api.timeout.ms", 240_000);
        String word = args[1];
        try (var admin = Admin.create(broker);
                var producer = new KafkaProducer<>(broker, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(broker, new StringDeserializer(), new StringDeserializer())) {
            admin.createTopics(List.of(new NewTopic(word, 4, (short) 1))).all().get();
            for (String topic : admin.listTopics().names().get()) {
                long last = producer.send(new ProducerRecord<>(topic, 0, "", word)).get().offset();
                consumer.assign(List.of(new TopicPartition(topic, 0)));
                consumer.seekToBeginning(consumer.assignment());
                List<String> words = new ArrayList<>();
                while (words.size() <= last) {
                    consumer.poll(Duration.ofSeconds(1)).forEach(record -> words.add(record.value()));
                }
                System.out.println(topic + " has " + words);
            }
        }
    }
}
