package shop;

import java.time.Duration;
import java.util.Collections;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A correct service with exceptions. The test finds lines by their comments. */
public class Shop {
    public static void main(String[] args) throws Exception {
        Properties p = new Properties();
        p.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
        p.put("group.id", "shop");
        p.put("auto.offset.reset", "earliest");
        p.put("enable.auto.commit", "false");
        p.put("session.timeout.ms", "6000");
        ExecutorService pool = Executors.newSingleThreadExecutor();
        try (KafkaConsumer<String, String> orders = new KafkaConsumer<>(p, new StringDeserializer(), new StringDeserializer());
             KafkaProducer<String, String> invoices = new KafkaProducer<>(p, new StringSerializer(), new StringSerializer())) {
            orders.subscribe(Collections.singleton("orders"));
            while (true) {
                for (ConsumerRecord<String, String> order : orders.poll(Duration.ofSeconds(1))) {
                    try {
                        check(order.key());
                    } catch (IllegalStateException e) { // swallows
                        pool.submit(() -> Integer.parseInt(order.key())); // task
                    }
                    invoices.send(new ProducerRecord<>("invoices", order.key(), order.value())).get(); // send
                    orders.commitSync(Collections.singletonMap(new org.apache.kafka.common.TopicPartition("orders", order.partition()), // commit
                        new org.apache.kafka.clients.consumer.OffsetAndMetadata(order.offset() + 1)));
                }
            }
        }
    }

    static void check(String key) {
        try {
            Integer.parseInt(key); // origin
        } catch (NumberFormatException e) { // rethrows
            throw new IllegalStateException("no number", e);
        }
    }
}

class Unused {
    void sleep() {
        try {
            Thread.sleep(1);
        } catch (InterruptedException e) { // never
            Thread.currentThread().interrupt();
        }
    }
}
