import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies orders to invoices with the Java client. */
public class Billing {
    public static void main(String[] args) throws Exception {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
        config.put("group.id", "billing");
        config.put("session.timeout.ms", 10000);
        config.put("auto.offset.reset", "earliest");
        config.put("enable.auto.commit", false);
        config.put("isolation.level", "read_committed");
        config.put("linger.ms", 300);
        config.put("acks", "all");
        config.put("enable.idempotence", true);
        var orders = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        var invoices = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        orders.subscribe(List.of("orders"));
        while (true) {
            List<Future<?>> sent = new ArrayList<>();
            for (var order : orders.poll(Duration.ofSeconds(1))) {
                sent.add(invoices.send(new ProducerRecord<>("invoices", order.key(), order.value())));
            }
            for (var result : sent) result.get();
            orders.commitSync();
        }
    }
}
