import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.*;
import org.apache.kafka.common.metrics.stats.Rate;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.network.Session;
import org.apache.kafka.server.config.ClientQuotaManagerConfig;
import org.apache.kafka.server.quota.*;
import kafka.server.ClientRequestQuotaManager;

/**
 * Prints throttle times of Apache Kafka's own classes, for throttle.txt:
 *
 *     java -cp "KAFKA/libs/*" Throttle.java > throttle.txt
 *
 * "quota USER CLIENT-ID VALUE" sets a quota, and 0 removes it. * is the default, - means none.
 * "use MS USER CLIENT-ID AMOUNT THROTTLE-MS" is one request.
 */
public class Throttle {
    static long now = 1_700_000_000_000L;
    static final long START = now;

    static final Time CLOCK = new Time() {
        public long milliseconds() { return now; }
        public long nanoseconds() { return now * 1_000_000; }
        public void sleep(long ms) { now += ms; }
        public void waitObject(Object o, Supplier<Boolean> c, long deadline) { throw new UnsupportedOperationException(); }
    };
    static final Random RANDOM = new Random(20);
    static final String[] USERS = {"alice", "bob", "carol"}, IDS = {"app", "batch", "cli"};

    public static void main(String[] args) throws Exception {
        for (int[] w : new int[][] {{11, 1}, {3, 2}, {1, 1}}) {
            var config = new ClientQuotaManagerConfig(w[0], w[1]);
            clients("bytes", w, new ClientQuotaManager(config, metrics(), QuotaType.PRODUCE, CLOCK, ""), 1000, 5000);
            clients("requests", w, new ClientRequestQuotaManager(config, metrics(), CLOCK, "", Optional.empty()), 0.5, 3);
            clients("changes", w, new ControllerMutationQuotaManager(config, metrics(), CLOCK, "", Optional.empty()), 1.5, 12);
            addresses(w);
        }
        System.exit(0);
    }

    static Metrics metrics() { return new Metrics(new MetricConfig(), List.of(), CLOCK); }

    static void pause() {
        int kind = RANDOM.nextInt(20);
        now += kind == 0 ? RANDOM.nextInt(20_000) : kind < 5 ? 0 : RANDOM.nextInt(900);
    }

    static void clients(String name, int[] w, ClientQuotaManager m, double limit, int most) throws Exception {
        System.out.printf("new %s %d %d%n", name, w[0], w[1]);
        for (int i = 0; i < 260; i++) {
            pause();
            if (i % 26 == 0) {
                changeQuota(m, limit);
                continue;
            }
            String user = USERS[RANDOM.nextInt(3)], id = IDS[RANDOM.nextInt(3)];
            var session = new Session(new KafkaPrincipal("User", user), InetAddress.getLoopbackAddress());
            double amount = name.equals("requests") ? RANDOM.nextInt(3000) / 1000.0 : 1 + RANDOM.nextInt(most);
            String verb = "use";
            int throttle;
            if (m instanceof ControllerMutationQuotaManager changes) {
                boolean strict = RANDOM.nextBoolean();
                verb = strict ? "strict" : "permissive";
                var quota = strict ? changes.newStrictQuotaFor(session, id) : changes.newPermissiveQuotaFor(session, id);
                try {
                    quota.record(amount);
                } catch (org.apache.kafka.common.errors.ThrottlingQuotaExceededException e) {
                    verb = "refused";
                }
                throttle = quota.throttleTime();
            } else {
                throttle = m.maybeRecordAndGetThrottleTimeMs(session, id, amount, now);
            }
            System.out.printf("%s %d %s %s %s %d%n", verb, now - START, user, id, amount, throttle);
        }
    }

    static void changeQuota(ClientQuotaManager m, double limit) {
        int u = RANDOM.nextInt(5), c = RANDOM.nextInt(5);
        if (u == 4 && c == 4) {
            u = 3;
        }
        Optional<ClientQuotaEntity.ConfigEntity> user = u == 4 ? Optional.empty()
            : Optional.of(u == 3 ? ClientQuotaManager.DEFAULT_USER_ENTITY : new ClientQuotaManager.UserEntity(USERS[u]));
        Optional<ClientQuotaEntity.ConfigEntity> id = c == 4 ? Optional.empty()
            : Optional.of(c == 3 ? ClientQuotaManager.DEFAULT_USER_CLIENT_ID : new ClientQuotaManager.ClientIdEntity(IDS[c]));
        double value = RANDOM.nextInt(4) == 0 ? 0 : limit * (1 + RANDOM.nextInt(6));
        m.updateQuota(user, id, value == 0 ? Optional.empty() : Optional.of(new Quota(value, true)));
        System.out.printf("quota %s %s %s%n", u == 4 ? "-" : u == 3 ? "*" : USERS[u], c == 4 ? "-" : c == 3 ? "*" : IDS[c], value);
    }

    /** Does what ConnectionQuotas.recordIpConnectionMaybeThrottle does. */
    static void addresses(int[] w) {
        System.out.printf("new addresses %d %d%n", w[0], w[1]);
        System.out.println("quota * - 2.0");
        var config = new MetricConfig().timeWindow(w[1], TimeUnit.SECONDS).samples(w[0]).quota(new Quota(2, true));
        var registry = metrics();
        var sensor = registry.sensor("ip", config, 3600);
        sensor.add(registry.metricName("rate", "group"), new Rate(), null);
        for (int i = 0; i < 100; i++) {
            now += RANDOM.nextInt(500);
            long throttle = 0;
            try {
                sensor.record(1.0, now);
            } catch (QuotaViolationException e) {
                throttle = QuotaUtils.boundedThrottleTime(e, w[1] * 1000L, now);
                if (throttle > 0) {
                    sensor.record(-1.0, now, false);
                }
            }
            System.out.printf("connect %d 10.0.0.1 - 1.0 %d%n", now - START, throttle);
        }
    }
}
