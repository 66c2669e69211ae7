import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import reactor.kafka.receiver.KafkaReceiver;
import reactor.kafka.receiver.ReceiverOptions;
import reactor.kafka.sender.KafkaSender;
import reactor.kafka.sender.SenderOptions;
import reactor.kafka.sender.SenderRecord;

/** Copies orders to invoices with Reactor Kafka, and acknowledges an order when its invoice is written. An error ends the process. */
public final class Billing {
    public static void main(String[] args) {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        var brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        var reading = ReceiverOptions.<String, String>create(Map.of("bootstrap.servers", brokers, "group.id", "billing",
                "auto.offset.reset", "earliest", "key.deserializer", StringDeserializer.class, "value.deserializer", StringDeserializer.class));
        reading = reading.maxDeferredCommits(Integer.parseInt(System.getenv().getOrDefault("DEFERRED", "0")));
        var writing = SenderOptions.<String, String>create(Map.of("bootstrap.servers", brokers,
                "key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class));
        // An invoice has its own key, so the orders of one partition go to several.
        var invoices = KafkaReceiver.create(reading.subscription(List.of("orders"))).receive()
                .map(order -> SenderRecord.create(new ProducerRecord<>("invoices", "invoice-" + order.key(), order.value()), order.receiverOffset()));
        try {
            KafkaSender.create(writing).send(invoices).doOnNext(result -> result.correlationMetadata().acknowledge()).blockLast();
        } catch (RuntimeException e) {
            e.printStackTrace();
            System.exit(1);
        }
    }
}
