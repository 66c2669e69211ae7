import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies orders to invoices with Kafka's own client and the given group protocol. An unexpected error ends the process. */
public final class Billing {
    public static void main(String[] args) throws Exception {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        boolean transactions = List.of(args).contains("transactions");
        var brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        var writing = new HashMap<String, Object>(Map.of("bootstrap.servers", brokers));
        if (transactions) {
            writing.put("transactional.id", "billing-" + System.getenv("HOSTNAME"));
        }
        var invoices = new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
        if (transactions) {
            invoices.initTransactions();
        }
        Map<String, Object> reading = Map.of("bootstrap.servers", brokers, "group.id", "billing", "group.protocol", args[0],
                "auto.offset.reset", "earliest", "enable.auto.commit", false, "isolation.level", "read_committed");
        var orders = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer());
        orders.subscribe(List.of("orders"));
        while (true) {
            var batch = orders.poll(Duration.ofSeconds(1));
            if (batch.isEmpty()) {
                continue;
            }
            if (transactions) {
                invoices.beginTransaction();
            }
            var sends = new ArrayList<Future<?>>();
            batch.forEach(order -> sends.add(invoices.send(new ProducerRecord<>("invoices", order.key(), order.value()))));
            if (transactions) {
                invoices.sendOffsetsToTransaction(batch.nextOffsets(), orders.groupMetadata());
                invoices.commitTransaction();
                continue;
            }
            for (var send : sends) {
                send.get();
            }
            try {
                orders.commitSync(batch.nextOffsets());
            } catch (CommitFailedException | RebalanceInProgressException e) {
                System.out.println("no commit: " + e);
            }
        }
    }
}
