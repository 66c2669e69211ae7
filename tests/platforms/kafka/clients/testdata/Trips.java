import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Makes the trips of clients_test.go with the Java client. */
public class Trips {
    static final String SECURITY = "org.apache.kafka.common.security.";

    static Map<String, Object> configs(JsonNode x) {
        Map<String, Object> c = new HashMap<>();
        c.put("bootstrap.servers", x.get("Address").asText());
        c.put("security.protocol", x.get("Protocol").asText());
        if (x.has("Authority")) c.putAll(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", x.get("Authority").asText()));
        if (x.has("Certificate")) c.putAll(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", x.get("Certificate").asText()));
        if (!x.has("Mechanism")) return c;
        String mechanism = x.get("Mechanism").asText();
        c.put("sasl.mechanism", mechanism);
        if (x.has("TokenFile")) {
            String url = "file://" + x.get("TokenFile").asText();
            System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", url);
            c.put("sasl.oauthbearer.token.endpoint.url", url);
            c.put("sasl.login.callback.handler.class", SECURITY + "oauthbearer.OAuthBearerLoginCallbackHandler");
            c.put("sasl.jaas.config", SECURITY + "oauthbearer.OAuthBearerLoginModule required;");
        } else {
            String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
            c.put("sasl.jaas.config", SECURITY + module + " required username=" + x.get("User") + " password=" + x.get("Password")
                + (x.get("Delegated").asBoolean() ? " tokenauth=true;" : ";"));
        }
        return c;
    }

    static void trip(JsonNode x) throws Exception {
        String name = x.get("Name").asText(), topic = x.get("Topic").asText();
        Map<String, Object> c = configs(x);
        var producer = new KafkaProducer<>(c, new StringSerializer(), new StringSerializer());
        try {
            producer.send(new ProducerRecord<>(topic, name)).get();
        } finally {
            producer.close(Duration.ZERO);
        }
        c.putAll(Map.of("group.id", name, "auto.offset.reset", "earliest", "fetch.max.wait.ms", "10",
            "group.protocol", name.length() % 2 == 0 ? "classic" : "consumer"));
        try (var consumer = new KafkaConsumer<>(c, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            for (int i = 0; i < 600; i++) {
                for (var r : consumer.poll(Duration.ofMillis(100))) {
                    if (name.equals(r.value())) {
                        consumer.commitSync();
                        return;
                    }
                }
            }
        }
        throw new IllegalStateException("the record did not arrive");
    }

    public static void main(String[] args) throws Exception {
        var json = new ObjectMapper();
        var results = new TreeMap<String, String>();
        for (JsonNode x : json.readTree(System.in)) {
            String result = "ok";
            try {
                trip(x);
            } catch (Exception e) {
                result = e + ": " + e.getCause();
            }
            results.put(x.get("Name").asText(), result);
        }
        System.out.println(json.writeValueAsString(results));
    }
}
