import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies orders to invoices with the Java client, and commits each batch after its invoices. */
public class Batches {
    static volatile boolean stopping;

    public static void main(String[] args) throws Exception {
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stopping = true;
            try {
                main.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
        String brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        Map<String, Object> reading = Map.of("bootstrap.servers", brokers, "group.id", "billing", "auto.offset.reset", "earliest", "enable.auto.commit", false);
        try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
             var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", brokers), new StringSerializer(), new StringSerializer())) {
            consumer.subscribe(List.of("orders"));
            while (!stopping) {
                var sent = new ArrayList<Future<RecordMetadata>>();
                for (var order : consumer.poll(Duration.ofSeconds(1))) {
                    sent.add(producer.send(new ProducerRecord<>("invoices", order.key(), order.value())));
                }
                for (var invoice : sent) {
                    invoice.get();
                }
                if (!sent.isEmpty()) {
                    consumer.commitAsync();
                }
            }
        }
    }
}
