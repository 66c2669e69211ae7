import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Plays a script of tests/internal/clientscripts. The arguments are the group protocol and the calls. */
public class ScriptPlayer implements ConsumerRebalanceListener {
    private static final String BROKERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");

    private final String protocol;
    private volatile KafkaConsumer<String, String> in;
    private KafkaProducer<String, String> out;
    private int assigned;

    private ScriptPlayer(String protocol) {
        this.protocol = protocol;
    }

    public static void main(String[] args) throws InterruptedException {
        ScriptPlayer player = new ScriptPlayer(args[0]);
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> player.stop(main)));
        for (int step = 1; step < args.length; step++) {
            String[] words = (args[step] + " ").split(" ", 2);
            System.out.println("result: " + step + " " + player.resultOf(words[0], words[1].trim()));
            if (words[0].equals("load") || words[0].equals("fault")) {
                Thread.sleep(2000);
            }
        }
    }

    private void stop(Thread main) {
        if (in != null) {
            in.wakeup();
        }
        try {
            main.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Object resultOf(String verb, String argument) throws InterruptedException {
        try {
            return play(verb, argument);
        } catch (WakeupException e) {
            return "woken";
        } catch (RuntimeException e) {
            if (verb.equals("abort-txn")) {
                return "failed";
            }
            return e instanceof ApiException ? Errors.forException(e).name() : e.getClass().getSimpleName();
        }
    }

    private Object play(String verb, String argument) throws InterruptedException {
        switch (verb) {
            case "load", "fault", "stop-soon" -> { }
            case "sleep" -> Thread.sleep(1000 * Long.parseLong(argument));
            case "consumer" -> subscribe(argument);
            case "poll" -> {
                return in.poll(Duration.ofSeconds(Long.parseLong(argument))).count();
            }
            case "poll-on" -> {
                return pollOn();
            }
            case "owned" -> {
                return in.assignment().size() + " " + assigned;
            }
            case "seek" -> in.committed(in.assignment()).forEach(in::seek);
            case "commit" -> in.commitSync();
            case "close" -> in.close();
            case "producer" -> {
                Map<String, Object> config = Map.of("bootstrap.servers", BROKERS, "transactional.id", "t");
                out = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
                out.initTransactions();
            }
            case "begin" -> out.beginTransaction();
            case "send" -> out.send(new ProducerRecord<>("orders", "k", "v"));
            case "commit-txn" -> out.commitTransaction();
            case "abort-txn" -> out.abortTransaction();
            case "close-producer" -> out.close();
            default -> throw new IllegalArgumentException(verb);
        }
        return "ok";
    }

    private void subscribe(String option) {
        Map<String, Object> config = Map.of("bootstrap.servers", BROKERS, "group.id", "g", "group.protocol", protocol,
            "isolation.level", "read_committed", "enable.auto.commit", option.equals("auto"),
            "auto.offset.reset", option.equals("latest") ? "latest" : "earliest");
        in = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        in.subscribe(List.of("orders"), this);
    }

    /** Polls until there are records, in spite of errors. */
    private int pollOn() throws InterruptedException {
        int records = 0;
        while (records == 0) {
            Thread.sleep(1000);
            try {
                records = in.poll(Duration.ofSeconds(1)).count();
            } catch (KafkaException e) {
                System.out.println(e);
            }
        }
        return records;
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        assigned += partitions.size();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) { }
}
