import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads all partitions of orders without a group. Only the library can repeat or skip a record. */
public class Reader {
    public static void main(String[] args) {
        Map<String, Object> config = Map.of(
            "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"), "auto.offset.reset", "earliest", "enable.auto.commit", false);
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.assign(IntStream.range(0, 4).mapToObj(p -> new TopicPartition("orders", p)).toList());
        while (true) {
            consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println("got " + record.key()));
        }
    }
}
