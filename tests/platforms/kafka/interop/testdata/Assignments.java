import java.nio.ByteBuffer;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.common.*;
import org.apache.kafka.common.protocol.types.*;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.group.api.assignor.*;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberValue;
import org.apache.kafka.coordinator.group.modern.*;

/**
 * Lets Apache Kafka's assignors answer the cases of internal/assigntest, one a line from the
 * standard input, one result a line.
 */
public class Assignments {
    record Topic(String name, Uuid id, List<List<String>> racks) { }

    record Member(String id, Map<Character, String> fields) {
        Optional<String> text(char key) { return Optional.ofNullable(fields.get(key)); }

        List<String> names(char key) { return text(key).filter(s -> !s.isEmpty()).map(s -> List.of(s.split(","))).orElse(List.of()); }

        /** Of "orders:0,1;pay:3" the partitions by topic. */
        LinkedHashMap<String, List<Integer>> has() {
            LinkedHashMap<String, List<Integer>> has = new LinkedHashMap<>();
            for (String part : text('h').filter(s -> !s.isEmpty()).map(s -> s.split(";")).orElse(new String[0])) {
                String[] both = part.split(":");
                has.put(both[0], Arrays.stream(both[1].split(",")).map(Integer::valueOf).toList());
            }
            return has;
        }

        List<TopicPartition> partitions() {
            return has().entrySet().stream().flatMap(e -> e.getValue().stream().map(p -> new TopicPartition(e.getKey(), p))).toList();
        }
    }

    public static void main(String[] args) throws Exception {
        var in = new java.io.BufferedReader(new java.io.InputStreamReader(System.in, "UTF-8"));
        var out = new java.io.PrintStream(System.out, true, "UTF-8");
        for (String line; (line = in.readLine()) != null; ) {
            String[] parts = line.split(" \\| ");
            String[] head = parts[0].split(" ");
            Map<String, Topic> topics = new LinkedHashMap<>();
            for (int i = 1; i < head.length; i++) {
                String[] t = head[i].split("=");
                List<List<String>> racks = Arrays.stream(t[2].split("/")).map(r -> r.equals("-") ? List.<String>of() : List.of(r.split("\\+"))).toList();
                topics.put(t[0], new Topic(t[0], Uuid.fromString(t[1]), racks));
            }
            List<Member> members = new ArrayList<>();
            for (int i = 1; i < parts.length; i++) {
                String[] words = parts[i].split(" ");
                Map<Character, String> fields = new HashMap<>();
                for (int k = 1; k < words.length; k++) fields.put(words[k].charAt(0), words[k].substring(2));
                members.add(new Member(words[0], fields));
            }
            try {
                out.println(head[0].startsWith("server-") ? server(head[0].substring(7), topics, members) : client(head[0], topics, members));
            } catch (RuntimeException e) {
                out.println("error");
            }
        }
    }

    static String server(String assignor, Map<String, Topic> topics, List<Member> members) {
        Map<Uuid, Topic> byId = topics.values().stream().collect(Collectors.toMap(Topic::id, t -> t));
        var resolver = new TopicIds.TopicResolver() {
            public CoordinatorMetadataImage image() { return null; }
            public String name(Uuid id) { return byId.containsKey(id) ? byId.get(id).name() : null; }
            public Uuid id(String name) { return topics.containsKey(name) ? topics.get(name).id() : null; }
            public void clear() { }
        };
        Map<String, MemberSubscriptionAndAssignmentImpl> specs = new HashMap<>();
        Map<String, SubscriptionCount> counts = new HashMap<>();
        Map<Uuid, Map<Integer, String>> owners = new HashMap<>();
        for (Member m : members) {
            Set<String> names = new HashSet<>(m.names('n')), matching = new HashSet<>(m.names('r'));
            names.forEach(n -> counts.compute(n, SubscriptionCount::incNameCount));
            matching.forEach(n -> counts.compute(n, SubscriptionCount::incRegexCount));
            Set<String> all = names.isEmpty() ? matching : matching.isEmpty() ? names : new UnionSet<>(names, matching);
            var value = new ConsumerGroupTargetAssignmentMemberValue();
            m.has().forEach((topic, partitions) -> {
                Uuid id = topics.get(topic).id();
                value.topicPartitions().add(new ConsumerGroupTargetAssignmentMemberValue.TopicPartition().setTopicId(id).setPartitions(partitions));
                partitions.forEach(p -> owners.computeIfAbsent(id, k -> new HashMap<>()).put(p, m.id()));
            });
            specs.put(m.id(), new MemberSubscriptionAndAssignmentImpl(Optional.empty(), m.text('i'), new TopicIds(all, resolver), Assignment.fromRecord(value)));
        }
        PartitionAssignor how = assignor.equals("uniform") ? new org.apache.kafka.coordinator.group.assignor.UniformAssignor() : new org.apache.kafka.coordinator.group.assignor.RangeAssignor();
        var result = how.assign(new GroupSpecImpl(Collections.unmodifiableMap(specs), ModernGroup.subscriptionType(counts, members.size()), owners), new SubscribedTopicDescriber() {
            public int numPartitions(Uuid id) { return byId.containsKey(id) ? byId.get(id).racks().size() : -1; }
            public Set<String> racksForPartition(Uuid id, int partition) { return Set.of(); }
        });
        return members.stream().map(m -> {
            var given = result.members().get(m.id());
            return m.id() + (given == null ? "" : given.partitions().entrySet().stream().filter(e -> !e.getValue().isEmpty()).map(e -> " " + byId.get(e.getKey()).name() + ":"
                + e.getValue().stream().map(String::valueOf).collect(Collectors.joining(","))).collect(Collectors.joining()));
        }).collect(Collectors.joining(" | "));
    }

    static String client(String assignor, Map<String, Topic> topics, List<Member> members) {
        Map<String, Node> nodes = new HashMap<>();
        List<PartitionInfo> infos = new ArrayList<>();
        for (Topic t : topics.values())
            for (int p = 0; p < t.racks().size(); p++) {
                Node[] replicas = t.racks().get(p).stream().map(r -> nodes.computeIfAbsent(r, k -> new Node(nodes.size(), "h", 1, r))).toArray(Node[]::new);
                infos.add(new PartitionInfo(t.name(), p, Node.noNode(), replicas, replicas));
            }
        Map<String, Subscription> subscriptions = new HashMap<>();
        for (Member m : members) {
            int generation = m.text('g').map(Integer::valueOf).orElse(-1);
            boolean sticky = assignor.equals("sticky");
            var s = new Subscription(m.names('n'), sticky ? stickyData(m, generation) : null, sticky ? List.of() : m.partitions(), generation, m.text('k'));
            s.setGroupInstanceId(m.text('i'));
            subscriptions.put(m.id(), s);
        }
        ConsumerPartitionAssignor how = switch (assignor) {
            case "range" -> new RangeAssignor();
            case "roundrobin" -> new RoundRobinAssignor();
            case "sticky" -> new StickyAssignor();
            default -> new CooperativeStickyAssignor();
        };
        var result = how.assign(new Cluster("c", nodes.values(), infos, Set.of(), Set.of()), new GroupSubscription(subscriptions)).groupAssignment();
        return members.stream().map(m -> m.id() + result.get(m.id()).partitions().stream().collect(Collectors.groupingBy(TopicPartition::topic, TreeMap::new, Collectors.toList())).entrySet().stream()
            .map(e -> " " + e.getKey() + ":" + e.getValue().stream().map(TopicPartition::partition).sorted().map(String::valueOf).collect(Collectors.joining(",")))
            .collect(Collectors.joining())).collect(Collectors.joining(" | "));
    }

    /** What a StickyAssignor tells of its last assignment. */
    static ByteBuffer stickyData(Member m, int generation) {
        if (m.has().isEmpty()) return null;
        Schema topic = new Schema(new Field("topic", Type.STRING), new Field("partitions", new ArrayOf(Type.INT32)));
        Schema schema = new Schema(new Field("previous_assignment", new ArrayOf(topic)), new Field("generation", Type.INT32));
        Struct data = new Struct(schema);
        data.set("previous_assignment", m.has().entrySet().stream().map(e -> new Struct(topic).set("topic", e.getKey()).set("partitions", e.getValue().toArray())).toArray());
        data.set("generation", generation);
        ByteBuffer buffer = ByteBuffer.allocate(schema.sizeOf(data));
        schema.write(buffer, data);
        return buffer.flip();
    }
}
