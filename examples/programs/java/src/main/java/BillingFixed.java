import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes an invoice for each order. It commits an offset when the brokers have acknowledged the invoice. */
public class BillingFixed {
    private static volatile boolean stopping;

    public static void main(String[] args) throws Exception {
        var closed = new CompletableFuture<Void>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> { // SIGTERM: finish the batch, and leave the group
            stopping = true;
            closed.join();
        }));
        String brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        Map<String, Object> reading = Map.of(
            "bootstrap.servers", brokers, "group.id", "billing", "auto.offset.reset", "earliest", "enable.auto.commit", false);
        Map<String, Object> writing = Map.of("bootstrap.servers", brokers);
        try (var orders = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
             var invoices = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
            orders.subscribe(List.of("orders"));
            while (!stopping) {
                var batch = orders.poll(Duration.ofSeconds(1));
                for (var order : batch) {
                    invoices.send(new ProducerRecord<>("invoices", order.key(), order.value())).get();
                }
                if (!batch.isEmpty()) {
                    orders.commitAsync();
                }
            }
        } finally {
            closed.complete(null);
        }
    }
}
