import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.*;
import java.util.stream.Collectors;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.*;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Prints what the jars of Apache Kafka know about configs. "table": names, types, defaults, validators, update modes,
 * synonyms and documentation. "answers": what Kafka makes of values around the bounds and of other spellings.
 */
public class KafkaConfigs {
    static final Map<String, ConfigDef> DEFS = new LinkedHashMap<>();

    public static void main(String[] args) throws Exception {
        DEFS.put("broker", AbstractKafkaConfig.CONFIG_DEF);
        DEFS.put("quota", QuotaConfig.brokerQuotaConfigs());
        DEFS.put("topic", LogConfig.configDefCopy());
        DEFS.put("group", hidden(GroupConfig.class));
        DEFS.put("metrics", hidden(ClientMetricsConfigs.class));
        System.setOut(new java.io.PrintStream(new java.io.FileOutputStream(java.io.FileDescriptor.out), true, "UTF-8"));
        StringBuilder out = new StringBuilder();
        if (args[0].equals("table"))
            table(out);
        else
            answers(out);
        System.out.print(out);
    }

    static ConfigDef hidden(Class<?> c) throws Exception {
        for (Field f : c.getDeclaredFields())
            if (f.getType() == ConfigDef.class) {
                f.setAccessible(true);
                return (ConfigDef) f.get(null);
            }
        throw new IllegalStateException("no ConfigDef in " + c);
    }

    // --- table

    static void table(StringBuilder out) throws Exception {
        Map<String, String> modes = DynamicBrokerConfig.dynamicConfigUpdateModes();
        for (String kind : DEFS.keySet())
            for (ConfigKey k : new TreeMap<>(DEFS.get(kind).configKeys()).values()) {
                String def = k.defaultValue == null ? "null" : k.defaultValue == ConfigDef.NO_DEFAULT_VALUE ? "required"
                    : "=" + ConfigDef.convertToString(k.defaultValue, k.type);
                String mode = kind.equals("broker") || kind.equals("quota") ? modes.getOrDefault(k.name, "read-only") : "";
                out.append(String.join("\t", kind, k.name, k.type.toString(), def, rule(k), mode,
                    k.internalConfig ? "internal" : "", synonyms(kind, k.name), escape(k.documentation))).append('\n');
            }
    }

    static String rule(ConfigKey k) throws Exception {
        if (k.validator == null)
            return "";
        String name = k.validator.getClass().getName().replaceAll(".*[.$]", ""), text = k.validator.toString();
        if (name.equals("ValidList"))
            return "list" + (flag(k.validator, "isEmptyAllowed") ? "" : " filled") + (flag(k.validator, "isNullAllowed") ? " nullable" : "") + " " + text;
        return name + " " + text;
    }

    static boolean flag(Object o, String field) throws Exception {
        Field f = o.getClass().getDeclaredField(field);
        f.setAccessible(true);
        return f.getBoolean(o);
    }

    static String synonyms(String kind, String name) {
        if (kind.equals("group"))
            return GroupConfig.brokerSynonym(name).orElse("");
        if (!kind.equals("topic"))
            return "";
        return ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(name, List.of()).stream().map(s -> {
            String factor = s.converter().apply("1");
            return s.name() + (factor.equals("1") ? "" : "*" + factor);
        }).collect(Collectors.joining(" "));
    }

    // --- answers

    /** These say which node it is, and depend on each other. */
    static final Set<String> PLACE = Set.of("advertised.listeners", "broker.id", "controller.listener.names", "controller.quorum.bootstrap.servers",
        "controller.quorum.voters", "early.start.listeners", "inter.broker.listener.name", "listener.security.protocol.map", "listeners", "log.dir", "log.dirs",
        "cordoned.log.dirs", "node.id", "process.roles", "security.inter.broker.protocol");

    static final Map<String, String> NODE = Map.of("process.roles", "broker,controller", "node.id", "1", "controller.listener.names", "CONTROLLER",
        "listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093", "controller.quorum.bootstrap.servers", "localhost:9093");

    static KafkaConfig broker(Map<String, String> more) {
        Map<String, String> props = new HashMap<>(NODE);
        props.putAll(more);
        KafkaConfig config = new KafkaConfig(props, false);
        LogConfig.validateBrokerLogConfigValues(config.extractLogConfigMap(), config.remoteLogManagerConfig().isRemoteStorageSystemEnabled());
        new LogConfig(config.extractLogConfigMap()); // as LogManager.apply
        return config;
    }

    /** Configs with the same answers share a block: their names, then a line for each value. */
    static void answers(StringBuilder out) throws Exception {
        PARSE.setAccessible(true);
        KafkaConfig plain = broker(Map.of());
        Map<String, String> blocks = new LinkedHashMap<>();
        for (String kind : DEFS.keySet())
            for (ConfigKey k : new TreeMap<>(DEFS.get(kind).configKeys()).values()) {
                if (kind.equals("broker") && PLACE.contains(k.name))
                    continue;
                StringBuilder block = new StringBuilder();
                for (String value : values(k))
                    block.append(quote(value)).append('\t').append(answer(plain, kind, k, value).replace(k.name, "$")).append('\n');
                blocks.merge(block.toString(), kind + ":" + k.name, (a, b) -> a + " " + b);
            }
        blocks.forEach((block, names) -> out.append("# ").append(names).append('\n').append(block));
        pairs(out);
    }

    static final Method PARSE = Arrays.stream(ConfigDef.class.getDeclaredMethods()).filter(m -> m.getName().equals("parseValue")).findFirst().get();

    static String answer(KafkaConfig plain, String kind, ConfigKey k, String value) {
        Map<String, String> one = Map.of(k.name, value);
        try {
            switch (kind) {
                case "broker": broker(one); break;
                case "quota": DynamicConfig.Broker.validate(properties(one), properties(one)); break;
                case "topic": LogConfig.validate(Map.of(), one, plain.extractLogConfigMap(), false); break;
                case "group": GroupConfig.validate(one, plain.groupCoordinatorConfig(), plain.shareGroupConfig()); break;
                default: ClientMetricsConfigs.validate("x", one);
            }
            return "ok " + quote(String.valueOf(ConfigDef.convertToString(PARSE.invoke(DEFS.get(kind), k, value, true), k.type)));
        } catch (Exception e) {
            return "no " + quote(String.valueOf(e.getMessage()));
        }
    }

    static Properties properties(Map<String, String> m) {
        Properties p = new Properties();
        p.putAll(m);
        return p;
    }

    static List<String> values(ConfigKey k) throws Exception {
        Set<String> v = new LinkedHashSet<>(List.of("", " "));
        String[] words = k.validator == null ? new String[0] : words(k.validator.toString());
        switch (k.type) {
            case INT: numbers(v, k, Integer.MIN_VALUE, Integer.MAX_VALUE); break;
            case SHORT: numbers(v, k, Short.MIN_VALUE, Short.MAX_VALUE); break;
            case LONG: numbers(v, k, Long.MIN_VALUE, Long.MAX_VALUE); break;
            case DOUBLE:
                v.addAll(List.of("0", "1", "0.5", ".5", "5.", "1e-1", "1E0", "1e-4", "0.5f", "0.25D", "0x1p-1", "NaN", "nan", "Infinity", "inf", "-0.1", "-1", "1.1", "0,5",
                    "50%", " 0.5 ", "+0.5", "1e400", "0_1", "half", "12345678.5", "0.50"));
                break;
            case BOOLEAN:
                v.addAll(List.of("true", "false", "TRUE", "False", " true ", "yes", "no", "1", "0", "on", "t", "true,"));
                break;
            case LIST:
                v.addAll(List.of(",", "x", "a,b", " a , b ", "a,", ",a", "a,,b", "a,a", "a,A", "0:1", "0:1,1:2", "0:1:2", "0", "*", "*,0:1", "x:1", "-1:0"));
                if (words.length > 1) {
                    String a = words[0], b = words[1];
                    v.addAll(List.of(a, b, a + "," + b, b + "," + a, a + ", " + b, " " + a + " ,\t" + b + " ", a + ",", "," + a, a + ",," + b, a + "," + a, a.toUpperCase(Locale.ROOT), a + ";" + b, a + " " + b));
                }
                break;
            case STRING:
                v.addAll(List.of("x", " x ", "a b", "a,b"));
                for (String w : words)
                    v.addAll(List.of(w, " " + w + " ", w.toUpperCase(Locale.ROOT), w.toLowerCase(Locale.ROOT), w + ","));
                break;
            default: // no class is loaded, and no password checked
        }
        return new ArrayList<>(v);
    }

    static String[] words(String text) {
        int at = text.indexOf('[');
        return at < 0 || text.contains("...") || text.contains("partitionId") ? new String[0] : text.substring(at + 1, text.length() - 1).split(", ");
    }

    static void numbers(Set<String> v, ConfigKey k, long least, long most) throws Exception {
        long legal = 7;
        List<Long> bounds = new ArrayList<>(List.of(0L, least, most));
        if (k.validator != null && k.validator.getClass().getSimpleName().equals("Range"))
            for (String side : List.of("min", "max")) {
                Field f = k.validator.getClass().getDeclaredField(side);
                f.setAccessible(true);
                Number n = (Number) f.get(k.validator);
                if (n != null) {
                    bounds.add(n.longValue());
                    if (side.equals("min"))
                        legal = Math.max(legal, n.longValue());
                    else
                        legal = Math.min(legal, n.longValue());
                }
            }
        for (long b : bounds)
            for (int d = -1; d <= 1; d++)
                v.add(java.math.BigInteger.valueOf(b).add(java.math.BigInteger.valueOf(d)).toString());
        for (String form : List.of(" % ", "\t%\n", "+%", "0%", "00%", "-%", "%.0", "%e0", "0x%", "%k", "%ms", "% ms", "%_0", "%,000", "% 0", "--%", "%L", "seven"))
            v.add(form.replace("%", "" + legal));
        v.addAll(List.of("-0", "-2", "10", "100"));
    }

    /** Rules between configs. */
    static void pairs(StringBuilder out) {
        String[] brokers = {"log.roll.ms=0", "log.roll.jitter.ms=-1", "log.retention.ms=0", "log.retention.ms=-5", "log.retention.minutes=0", "log.retention.hours=0", "log.retention.hours=-7",
            "log.retention.ms=-1 log.retention.hours=0", "log.cleaner.dedupe.buffer.size=1048576", "log.cleaner.dedupe.buffer.size=1048577",
            "log.cleaner.dedupe.buffer.size=3000000 log.cleaner.threads=2", "log.cleaner.dedupe.buffer.size=3000000 log.cleaner.threads=3",
            "replica.fetch.wait.max.ms=30001", "replica.fetch.wait.max.ms=600 replica.socket.timeout.ms=599", "replica.fetch.wait.max.ms=600 replica.lag.time.max.ms=599",
            "replica.fetch.wait.max.ms=600 replica.lag.time.max.ms=600", "broker.heartbeat.interval.ms=9000", "queued.max.request.bytes=5", "queued.max.request.bytes=104857600",
            "queued.max.request.bytes=5 socket.request.max.bytes=5", "max.connections.per.ip=0", "max.connections.per.ip=0 max.connections.per.ip.overrides=127.0.0.1:5",
            "max.connections.per.ip.overrides=127.0.0.1:x", "max.connections.per.ip.overrides=a_b:5", "max.connections.per.ip.overrides=a/b:5", "connections.max.idle.ms=100", "connections.max.idle.ms=101", "connections.max.idle.ms=-1",
            "group.consumer.heartbeat.interval.ms=4999", "group.consumer.heartbeat.interval.ms=15001", "group.consumer.session.timeout.ms=44999", "group.consumer.session.timeout.ms=60001",
            "group.consumer.min.session.timeout.ms=60001", "group.consumer.min.heartbeat.interval.ms=15001", "group.consumer.min.session.timeout.ms=5000 group.consumer.session.timeout.ms=5000",
            "group.consumer.min.assignment.interval.ms=2000", "group.consumer.max.assignment.interval.ms=999", "group.coordinator.rebalance.protocols=consumer",
            "group.coordinator.rebalance.protocols=classic", "group.consumer.assignors=range", "group.consumer.assignors=range,no.such.Assignor",
            "log.cleaner.min.compaction.lag.ms=10 log.cleaner.max.compaction.lag.ms=5", "log.local.retention.ms=-1", "log.local.retention.ms=604800001", "log.local.retention.bytes=-1 log.retention.bytes=5",
            "group.share.session.timeout.ms=5", "group.streams.session.timeout.ms=5", "group.share.delivery.count.limit=7 group.share.max.delivery.count.limit=6",
            "offsets.topic.compression.codec=5", "log.cleaner.enable=false", "remote.log.storage.system.enable=true", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"};
        String[] topics = {"min.compaction.lag.ms=10 max.compaction.lag.ms=5", "min.compaction.lag.ms=5 max.compaction.lag.ms=5", "remote.storage.enable=true", "no.such=1",
            "retention.ms=5 local.retention.ms=6", "remote.log.copy.disable=true", "remote.log.delete.on.disable=true", "Retention.ms=5"};
        String[] groups = {"consumer.session.timeout.ms=44999", "consumer.session.timeout.ms=60001", "consumer.session.timeout.ms=60000", "consumer.heartbeat.interval.ms=4999", "consumer.heartbeat.interval.ms=15001",
            "consumer.assignment.interval.ms=15001", "no.such=1", "share.session.timeout.ms=1", "streams.num.standby.replicas=3", "share.delivery.count.limit=11", "consumer.session.timeout.ms=45000 consumer.heartbeat.interval.ms=15000"};
        KafkaConfig plain = broker(Map.of());
        pairs(out, "broker", brokers, m -> broker(m));
        pairs(out, "topic", topics, m -> LogConfig.validate(Map.of(), m, plain.extractLogConfigMap(), false));
        pairs(out, "group", groups, m -> GroupConfig.validate(m, plain.groupCoordinatorConfig(), plain.shareGroupConfig()));
    }

    interface Check { void accept(Map<String, String> m) throws Exception; }

    static void pairs(StringBuilder out, String kind, String[] sets, Check check) {
        out.append("# together ").append(kind).append('\n');
        for (String set : sets) {
            Map<String, String> m = new TreeMap<>();
            for (String kv : set.split(" "))
                m.put(kv.substring(0, kv.indexOf('=')), kv.substring(kv.indexOf('=') + 1));
            String answer = "ok";
            try {
                check.accept(m);
            } catch (Exception e) {
                answer = "no " + quote(String.valueOf(e.getMessage()));
            }
            out.append(quote(set)).append('\t').append(answer).append('\n');
        }
    }

    static String escape(String s) {
        return s.replace("\\", "\\\\").replace("\t", "\\t").replace("\n", "\\n").replace("\r", "\\r");
    }

    static String quote(String s) {
        return '"' + escape(s).replace("\"", "\\\"") + '"';
    }
}
