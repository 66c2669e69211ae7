import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Plays a script of tests/internal/clientscripts. The arguments are the group protocol and the calls. With the single
 * argument "defaults" it prints the default settings of the clients.
 */
public class ScriptPlayer implements ConsumerRebalanceListener {
    private static final String BROKERS = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
    private static final Set<String> TEST_VERBS = Set.of("load", "load-txn", "fault", "peer", "peer-has", "peer-close", "log");

    private final String protocol;
    private long took;

    private volatile KafkaConsumer<String, String> in;
    private ConsumerRecord<String, String> first;
    private String onAssigned; // the step that the listener takes; may be null
    private int assigned;
    private final List<String> events = new ArrayList<>();
    private final Map<TopicPartition, Long> starts = new HashMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> processed = new HashMap<>();

    private KafkaProducer<String, String> out;
    private final List<Future<RecordMetadata>> sent = new ArrayList<>();

    /** A step, such as "send 10 500 topic=wide". */
    private record Call(String verb, List<String> arguments, Map<String, String> settings) {
        static Call parse(String step) {
            String[] words = step.split(" ");
            Call call = new Call(words[0], new ArrayList<>(), new HashMap<>());
            for (String word : Arrays.copyOfRange(words, 1, words.length)) {
                String[] pair = word.split("=", 2);
                if (pair.length == 2) {
                    call.settings.put(pair[0], pair[1]);
                } else {
                    call.arguments.add(word);
                }
            }
            return call;
        }

        int number(int i, int otherwise) {
            return i < arguments.size() ? Integer.parseInt(arguments.get(i)) : otherwise;
        }

        TopicPartition partition() {
            return new TopicPartition(settings.getOrDefault("topic", "orders"), Integer.parseInt(settings.getOrDefault("partition", "0")));
        }

        long millis() {
            return (long) (1000 * Double.parseDouble(arguments.get(0)));
        }
    }

    private ScriptPlayer(String protocol) {
        this.protocol = protocol;
    }

    public static void main(String[] args) throws Exception {
        if (args[0].equals("defaults")) {
            ProducerConfig.configDef().defaultValues().forEach((key, value) -> System.out.println("producer " + key + "=" + value));
            ConsumerConfig.configDef().defaultValues().forEach((key, value) -> System.out.println("consumer " + key + "=" + value));
            return;
        }
        ScriptPlayer player = new ScriptPlayer(args[0]);
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> player.stop(main)));
        List<String> results = new ArrayList<>();
        for (int step = 1; step < args.length; step++) {
            Call call = Call.parse(args[step]);
            long began = System.currentTimeMillis();
            results.add(player.resultOf(call).toString());
            player.took = System.currentTimeMillis() - began;
            System.out.println("step " + step);
            if (TEST_VERBS.contains(call.verb)) {
                Thread.sleep(2000);
            }
        }
        try (KafkaProducer<String, String> reporter = producer(Map.of("max.block.ms", "300000"))) {
            reporter.send(new ProducerRecord<>("results", String.join(";", results))).get();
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

    private Object resultOf(Call call) throws InterruptedException, ExecutionException {
        try {
            return play(call);
        } catch (WakeupException e) {
            return "woken";
        } catch (RuntimeException e) {
            System.out.println(e);
            boolean commitFails = call.verb.equals("commit-txn") && !(e instanceof TimeoutException);
            return commitFails || call.verb.equals("abort-txn") ? "failed" : nameOf(e);
        }
    }

    private static String nameOf(Throwable e) {
        if (e instanceof TransactionAbortedException) { // it has no error code
            return "ABORTED";
        }
        return e instanceof ApiException ? Errors.forException(e).name() : e.getClass().getSimpleName();
    }

    private Object play(Call call) throws InterruptedException, ExecutionException {
        switch (call.verb) {
            case "sleep" -> Thread.sleep(call.millis());
            case "took" -> {
                return String.format(Locale.ROOT, "%.1fs", took / 1000.0);
            }

            case "consumer" -> subscribe(call.settings);
            case "standalone" -> {
                call.settings.put("group.id", null);
                in = consumer(call.settings);
                in.assign(List.of(call.partition()));
            }
            case "assign" -> in.assign(List.of(call.partition()));
            case "poll" -> {
                return poll(call.millis());
            }
            case "polls", "count" -> {
                return pollFor(call);
            }
            case "poll-on" -> {
                return pollOn();
            }
            case "first" -> {
                return first == null ? 0 : first.offset();
            }
            case "headers" -> {
                List<String> headers = new ArrayList<>();
                if (first != null) {
                    first.headers().forEach(h -> headers.add(h.key() + ":" + new String(h.value())));
                }
                return list(headers);
            }
            case "batches" -> {
                return batches(call);
            }
            case "owned" -> {
                return in.assignment().size() + " " + assigned;
            }
            case "has" -> {
                return in.assignment().size();
            }
            case "events" -> {
                String text = list(events);
                events.clear();
                return text;
            }
            case "seek" -> seekToCommitted();
            case "seek-to" -> in.seek(call.partition(), call.number(0, 0));
            case "seek-to-beginning" -> in.seekToBeginning(List.of());
            case "seek-to-end" -> in.seekToEnd(List.of());
            case "position" -> {
                return in.position(call.partition());
            }
            case "beginning-offset" -> {
                return in.beginningOffsets(List.of(call.partition())).get(call.partition());
            }
            case "end-offset" -> {
                return in.endOffsets(List.of(call.partition())).get(call.partition());
            }
            case "pause" -> in.pause(call.arguments.contains("all") ? in.assignment() : List.of(call.partition()));
            case "resume" -> in.resume(call.arguments.contains("all") ? in.assignment() : List.of(call.partition()));
            case "paused" -> {
                return in.paused().size();
            }
            case "commit" -> in.commitSync();
            case "close" -> in.close();

            case "producer" -> {
                out = producer(call.settings);
                Thread.sleep(1000);
            }
            case "txn-producer" -> {
                long ready = System.currentTimeMillis() + 5000; // as the simulated player waits
                call.settings.put("transactional.id", "t");
                out = producer(call.settings);
                out.initTransactions();
                Thread.sleep(Math.max(0, ready - System.currentTimeMillis()));
            }
            case "send" -> send(call);
            case "flush" -> out.flush();
            case "await", "sent" -> {
                return outcomes(call.verb.equals("await"));
            }
            case "partitions" -> {
                List<Integer> partitions = new ArrayList<>();
                for (Future<RecordMetadata> f : sent) {
                    partitions.add(f.get().partition());
                }
                return call.arguments.contains("distinct") ? new HashSet<>(partitions).size() : runs(partitions);
            }
            case "begin" -> out.beginTransaction();
            case "send-offsets" -> out.sendOffsetsToTransaction(processed, in.groupMetadata());
            case "commit-txn" -> out.commitTransaction();
            case "abort-txn" -> out.abortTransaction();
            case "close-producer" -> out.close();

            default -> {
                if (!TEST_VERBS.contains(call.verb) && !call.verb.equals("stop-soon")) {
                    throw new AssertionError("unknown step " + call.verb);
                }
            }
        }
        return "ok";
    }

    private void subscribe(Map<String, String> settings) {
        onAssigned = settings.get("on-assigned");
        in = consumer(settings);
        in.subscribe(List.of(settings.getOrDefault("topics", "orders").split(",")), this);
    }

    private KafkaConsumer<String, String> consumer(Map<String, String> settings) {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", BROKERS, "client.id", "app-1", "group.id", "g",
            "group.protocol", protocol, "isolation.level", "read_committed", "enable.auto.commit", "false", "auto.offset.reset", "earliest"));
        config.putAll(settings);
        config.values().removeIf(value -> value == null);
        String assignor = settings.get("assignor");
        if (protocol.equals("consumer")) {
            config.keySet().removeAll(Set.of("session.timeout.ms", "heartbeat.interval.ms"));
            if (assignor != null) {
                config.put("group.remote.assignor", assignor.equals("Range") ? "range" : "uniform");
            }
        } else if (assignor != null) {
            config.put("partition.assignment.strategy", "org.apache.kafka.clients.consumer." + assignor + "Assignor");
        }
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private int poll(long millis) {
        ConsumerRecords<String, String> records = in.poll(Duration.ofMillis(millis));
        processed.putAll(records.nextOffsets());
        records.partitions().forEach(p -> starts.putIfAbsent(p, records.records(p).get(0).offset()));
        if (!records.isEmpty()) {
            first = records.iterator().next();
        }
        return records.count();
    }

    /** Polls for some time, and returns the sizes of the polls with records, or their sum. */
    private Object pollFor(Call call) {
        List<Integer> sizes = new ArrayList<>();
        long end = System.currentTimeMillis() + call.millis();
        for (long left = call.millis(); left > 0; left = end - System.currentTimeMillis()) {
            int n = poll(left);
            if (n > 0) {
                sizes.add(n);
            }
        }
        return call.verb.equals("count") ? sizes.stream().mapToInt(n -> n).sum() : runs(sizes);
    }

    /** Polls, works and commits several times, and returns the size of each poll with the result of its commit. */
    private String batches(Call call) throws InterruptedException, ExecutionException {
        List<String> results = new ArrayList<>();
        for (int i = 0; i < call.number(1, 1); i++) {
            Object size = resultOf(Call.parse("poll 10"));
            Thread.sleep(call.millis());
            results.add(size + "/" + resultOf(Call.parse("commit")));
            Thread.sleep(1000);
        }
        return runs(results);
    }

    /** Polls until there are records, in spite of errors. */
    private int pollOn() throws InterruptedException {
        int records = 0;
        while (records == 0) {
            Thread.sleep(1000);
            try {
                records = poll(1000);
            } catch (KafkaException e) {
                System.out.println(e);
            }
        }
        return records;
    }

    /** As in SeekToCommitted, a partition without a committed offset starts again where this consumer started. */
    private void seekToCommitted() {
        Map<TopicPartition, OffsetAndMetadata> committed = in.committed(in.assignment());
        for (TopicPartition p : in.assignment()) {
            if (committed.get(p) != null) {
                in.seek(p, committed.get(p));
            } else if (starts.containsKey(p)) {
                in.seek(p, starts.get(p));
            }
        }
    }

    private static KafkaProducer<String, String> producer(Map<String, String> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", BROKERS);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private void send(Call call) {
        for (int i = 0; i < call.number(0, 1); i++) {
            String number = Integer.toString(sent.size());
            String key = call.settings.containsKey("key") ? call.settings.get("key").replace("N", number) : null;
            String value = number + "x".repeat(call.number(1, 100) - number.length());
            Integer partition = call.settings.containsKey("partition") ? call.partition().partition() : null;
            ProducerRecord<String, String> record = new ProducerRecord<>(call.settings.getOrDefault("topic", "out"), partition, key, value);
            if (call.settings.containsKey("headers")) {
                for (String name : call.settings.get("headers").split(",")) {
                    record.headers().add(name, number.getBytes());
                }
            }
            try {
                sent.add(out.send(record));
            } catch (RuntimeException e) { // the simulated producer reports every error as the record's outcome
                sent.add(CompletableFuture.failedFuture(e));
            }
        }
    }

    private String outcomes(boolean wait) throws InterruptedException {
        List<String> outcomes = new ArrayList<>();
        for (Future<RecordMetadata> f : sent) {
            try {
                outcomes.add((wait || f.isDone()) && f.get() != null ? "acked" : "open");
            } catch (ExecutionException e) {
                outcomes.add(nameOf(e.getCause()));
            }
        }
        return runs(outcomes);
    }

    /** Abbreviates repeated values, as in "104x6 76". */
    private static String runs(List<?> values) {
        List<String> words = new ArrayList<>();
        for (int from = 0, to = 0; from < values.size(); from = to) {
            while (to < values.size() && values.get(to).equals(values.get(from))) {
                to++;
            }
            words.add(values.get(from) + (to - from > 1 ? "x" + (to - from) : ""));
        }
        return list(words);
    }

    private static String list(List<String> words) {
        return words.isEmpty() ? "none" : String.join(" ", words);
    }

    private void note(String what, Collection<TopicPartition> partitions) {
        if (!partitions.isEmpty()) {
            events.add(what + partitions.size());
        }
    }

    private void forget(Collection<TopicPartition> partitions) {
        starts.keySet().removeAll(partitions);
        processed.keySet().removeAll(partitions);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        assigned += partitions.size();
        note("assigned", partitions);
        if (onAssigned != null && !partitions.isEmpty()) {
            try {
                events.add(resultOf(Call.parse(onAssigned.replace(',', ' '))).toString());
            } catch (InterruptedException | ExecutionException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        note("revoked", partitions);
        forget(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        note("lost", partitions);
        forget(partitions);
    }
}
