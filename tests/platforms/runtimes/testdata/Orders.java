import java.util.Arrays;
import java.util.Properties;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates the topics of the shop, and sends two orders a second. */
public class Orders {
    public static void main(String[] args) throws Exception {
        Properties p = new Properties();
        p.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
        try (AdminClient admin = AdminClient.create(p)) {
            admin.createTopics(Arrays.asList(new NewTopic("orders", 1, (short) 1), new NewTopic("invoices", 1, (short) 1))).all().get();
        }
        try (KafkaProducer<String, String> orders = new KafkaProducer<>(p, new StringSerializer(), new StringSerializer())) {
            for (int n = 0; ; n++) {
                orders.send(new ProducerRecord<>("orders", "rec-" + n, "an order")).get();
                Thread.sleep(500);
            }
        }
    }
}
