import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies orders to invoices with the Java client, in one transaction for each batch. */
public class Transactions {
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
        Map<String, Object> reading = Map.of("bootstrap.servers", brokers, "group.id", "billing", "auto.offset.reset", "earliest",
            "enable.auto.commit", false, "isolation.level", "read_committed");
        Map<String, Object> writing = Map.of("bootstrap.servers", brokers, "transactional.id", "billing-" + InetAddress.getLocalHost().getHostName());
        // After any error both clients are closed, and new ones go on from the committed offsets.
        while (!stopping) {
            try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
                 var producer = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                consumer.subscribe(List.of("orders"));
                while (!stopping) {
                    var orders = consumer.poll(Duration.ofSeconds(1));
                    if (orders.isEmpty()) {
                        continue;
                    }
                    producer.beginTransaction();
                    var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
                    for (var order : orders) {
                        producer.send(new ProducerRecord<>("invoices", order.key(), order.value()));
                        offsets.put(new TopicPartition(order.topic(), order.partition()), new OffsetAndMetadata(order.offset() + 1));
                    }
                    producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
                    producer.commitTransaction();
                }
            } catch (KafkaException e) {
                System.err.println("starting again: " + e);
                Thread.sleep(1000);
            }
        }
    }
}
