package trial.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import trial.junit.Broker;
import trial.junit.Trial;
import trial.junit.TrialBroker;
import trial.junit.TrialException;
import trial.junit.TrialExtension;
import trial.junit.TrialFailure;
import trial.junit.TrialTest;

/** The calls that users of commit 93358fcc have in their tests. Never change them. */
@TrialBroker(topics = "orders:3", flags = "--brokers=1")
class Commit93358fccTest {
    private static final String BILLING = System.getenv("BILLING");

    static class Ends {
        public static void main(String[] args) {
            System.exit(args.length);
        }
    }

    @TrialTest
    void commandsAndClasses(Trial trial) {
        trial.in("orders").out("invoices").promise("at-least-once").env("A", "1").jvmOptions("-Xshare:auto");
        trial.flags("--faults", "brief: 0.892s kill app-1 after commit for 1s");
        Map<String, Object> report = assertThrows(TrialFailure.class, () -> trial.runCommand(BILLING)).report();
        assertEquals("fail", report.get("verdict"));

        trial.flags("--no-such-flag"); // it ends these calls before a JVM starts
        assertThrows(TrialException.class, () -> trial.run(Ends.class, "a"));
        assertThrows(TrialException.class, () -> trial.run(Ends.class.getName(), "a"));
        assertThrows(TrialException.class, () -> trial.runJar(Path.of("missing.jar"), "a"));
    }

    @Test
    @ExtendWith(TrialExtension.class)
    void aFile(Trial trial, @TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("trial.yaml"), "services: {app: {command: ['" + BILLING + "']}}\n"
            + "load: {topic: orders}\npromises: [at-least-once: {topic: invoices}]\nfaults: none\n");
        assertEquals("pass", trial.runFile(file).get("verdict"));
    }

    @Test
    void brokers(Broker ofClass) {
        try (Broker own = Broker.start("--topic=orders")) {
            assertEquals(own.bootstrapServers(), own.addresses().get("bootstrapServers"));
            assertNotEquals(ofClass.bootstrapServers(), own.bootstrapServers());
        }
    }
}
