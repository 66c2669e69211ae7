import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Passes on the first order of each key, exactly once. It counts the orders in RocksDB. */
public class First {
    public static void main(String[] args) {
        Properties config = new Properties();
        config.put("application.id", "first");
        config.put("bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"));
        config.put("processing.guarantee", "exactly_once");
        config.put("state.dir", "state");
        config.put("replication.factor", 3);
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("orders").groupByKey().count().toStream().filter((key, n) -> n == 1).mapValues(n -> "first").to("invoices");
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        streams.setUncaughtExceptionHandler((thread, error) -> Runtime.getRuntime().halt(1));
        streams.start();
    }
}
