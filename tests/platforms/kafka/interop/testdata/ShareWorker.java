import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Runs a share consumer for each group until its input ends: ShareWorker BOOTSTRAP TOPIC GROUP...
 * It does what ledger.work in share_test.go does, and prints the events.
 */
public class ShareWorker {
    public static void main(String[] args) throws Exception {
        for (String group : List.of(args).subList(2, args.length)) {
            new Thread(() -> work(args[0], args[1], group)).start();
        }
        System.in.readAllBytes();
        System.exit(0);
    }

    static void work(String bootstrap, String topic, String group) {
        Map<String, Object> configs = Map.of("bootstrap.servers", bootstrap, "group.id", group, "share.acknowledgement.mode", "explicit");
        var consumer = new KafkaShareConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        while (true) {
            try {
                var records = consumer.poll(Duration.ofSeconds(1));
                for (var r : records) {
                    consumer.acknowledge(r, releases(r) ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                    System.out.println(group + (releases(r) ? " released " : " accepted ") + r.value());
                }
                consumer.commitSync(Duration.ofSeconds(20)).forEach((partition, error) -> {
                    for (var r : records.records(partition.topicPartition())) {
                        if (error.isEmpty() && !releases(r)) {
                            System.out.println(group + " confirmed " + r.value());
                        }
                    }
                });
            } catch (KafkaException | IllegalStateException e) {
                System.err.println(group + ": " + e);
            }
        }
    }

    static boolean releases(ConsumerRecord<?, ?> r) {
        return r.offset() % 7 == 0 && r.deliveryCount().orElseThrow() == 1;
    }
}
