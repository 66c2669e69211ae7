import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes a label for each order of a share group. The next poll accepts the orders, when the brokers have their labels. */
public class ShippingFixed {
    private static volatile boolean stopping;

    public static void main(String[] args) throws Exception {
        var closed = new CompletableFuture<Void>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> { // SIGTERM: finish the batch, and leave the group
            stopping = true;
            closed.join();
        }));
        String brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        Map<String, Object> reading = Map.of("bootstrap.servers", brokers, "group.id", "shipping");
        Map<String, Object> writing = Map.of("bootstrap.servers", brokers);
        try (var orders = new KafkaShareConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
             var labels = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
            orders.subscribe(List.of("orders"));
            while (!stopping) {
                for (var order : orders.poll(Duration.ofSeconds(1))) {
                    labels.send(new ProducerRecord<>("labels", order.key(), order.value())).get();
                }
            }
        } finally {
            closed.complete(null);
        }
    }
}
