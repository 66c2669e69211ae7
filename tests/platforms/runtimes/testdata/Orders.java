import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends two orders a second. */
public class Orders {
    public static void main(String[] args) throws Exception {
        Properties p = new Properties();
        p.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
        try (KafkaProducer<String, String> orders = new KafkaProducer<>(p, new StringSerializer(), new StringSerializer())) {
            for (int n = 0; ; n++) {
                orders.send(new ProducerRecord<>("orders", "rec-" + n, "an order")).get();
                Thread.sleep(500);
            }
        }
    }
}
