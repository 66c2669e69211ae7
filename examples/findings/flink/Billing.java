import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Copies orders to invoices with Flink, exactly once. */
public final class Billing {
    public static void main(String[] args) throws Exception {
        var brokers = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
        var orders = KafkaSource.<String>builder().setBootstrapServers(brokers).setGroupId("billing").setTopics("orders")
                .setValueOnlyDeserializer(new SimpleStringSchema()).build();
        var invoices = KafkaSink.<String>builder().setBootstrapServers(brokers)
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE).setTransactionalIdPrefix("billing")
                .setRecordSerializer(KafkaRecordSerializationSchema.builder().setTopic("invoices").setValueSerializationSchema(new SimpleStringSchema()).build())
                .build();
        var flink = StreamExecutionEnvironment.getExecutionEnvironment();
        flink.fromSource(orders, WatermarkStrategy.noWatermarks(), "orders").sinkTo(invoices);
        flink.execute("billing");
    }
}
