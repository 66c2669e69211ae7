import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/** Copies orders to invoices with Kafka Streams. */
public class Streaming {
    public static void main(String[] args) {
        var config = new Properties();
        config.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
        config.put("application.id", "billing");
        config.put("session.timeout.ms", 10000);
        config.put("commit.interval.ms", 1000);
        config.put("processing.guarantee", "exactly_once_v2");
        var builder = new StreamsBuilder();
        builder.stream("orders", Consumed.with(Serdes.String(), Serdes.String())).to("invoices");
        new KafkaStreams(builder.build(), config).start();
    }
}
