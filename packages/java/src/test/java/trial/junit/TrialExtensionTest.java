package trial.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** $BILLING is the program of examples/programs/billing, and $FIXED its correction. */
class TrialExtensionTest {
    private static final String BILLING = System.getenv("BILLING");
    private static final String[] ENDLESS = {"sh", "-c", "while :; do :; done"};

    private static Matcher find(String pattern, Throwable thrown) {
        Matcher matcher = Pattern.compile(pattern).matcher(thrown.getMessage());
        assertTrue(matcher.find(), thrown.getMessage());
        return matcher;
    }

    @TrialTest
    void aFailureHasItsStoryAndRepeats(Trial first, Trial again) {
        first.in("orders").out("invoices").flags("--shrink-runs=0", "--jobs", "1");
        TrialFailure failure = assertThrows(TrialFailure.class, () -> first.runCommand(BILLING));
        Map<?, ?> broken = (Map<?, ?>) failure.report().get("broken");
        assertEquals("lost", broken.get("kind"));
        Map<?, ?> commit = ((List<?>) broken.get("events")).stream().map(event -> (Map<?, ?>) event)
            .filter(event -> "committed".equals(event.get("kind"))).findFirst().orElseThrow();
        find("(?s)^FAIL: at-least-once.*" + Pattern.quote((String) commit.get("text")) + ".*replay:", failure);
        assertTrue(Files.exists(Path.of(find("report: +(target/surefire-reports/.*\\.html)", failure).group(1))));

        System.setProperty("trial.replay", find("TRIAL_REPLAY='(.*)' mvn test -Dtest=", failure).group(1));
        try {
            again.in("orders").out("invoices");
            find("bit for bit", assertThrows(TrialFailure.class, () -> again.runCommand(BILLING)));
        } finally {
            System.clearProperty("trial.replay");
        }
    }

    @TrialTest
    void aPassReturnsItsReport(Trial trial) {
        trial.in("orders").out("invoices").promise("once").env("A", "1").flags("--faults=none");
        assertEquals("pass", trial.runCommand(BILLING).get("verdict"));
    }

    @Test
    @ExtendWith(TrialExtension.class)
    void aPlainTestRunsAFile(Trial trial, @TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("trial.yaml"), "services: {app: {command: ['" + BILLING + "']}}\n"
            + "load: {topic: orders}\npromises: [at-least-once: {topic: invoices}]\nfaults: none\n");
        assertEquals("pass", trial.runFile(file).get("verdict"));
    }

    static class Greeter {
        public static void main(String[] args) {
            System.out.println(String.join("|", args[0], System.getProperty("p"), Test.class.getSimpleName()));
        }
    }

    @TrialTest
    void aMainClassHasTheClassPathOfTheTest(Trial trial) {
        trial.in("a").out("b").jvmOptions("-Dp=c d").flags("--faults=none", "--replicas=1");
        find("a b\\|c d\\|Test", assertThrows(TrialFailure.class, () -> trial.run(Greeter.class, "a b")));
    }

    @TrialTest
    void noVerdictIsAnError(Trial trial) {
        find("missing.yaml", assertThrows(TrialException.class, () -> trial.runFile(Path.of("missing.yaml"))));
        find("missing.jar", assertThrows(TrialException.class, () -> trial.runJar(Path.of("missing.jar"))));
        trial.in("a").out("b").flags("--patience=100ms", "--replicas=1");
        find("STUCK", assertThrows(TrialException.class, () -> trial.runCommand(ENDLESS)));
        find("--brokers 0", assertThrows(TrialException.class, () -> Broker.start("--brokers=0")));
    }

    @TrialTest
    void aShortBudgetGivesNoWrongVerdict(Trial trial) {
        trial.in("orders").out("invoices").flags("--budget=0.5s", "--jobs=1");
        find("budget|not in invoices", assertThrows(Throwable.class, () -> trial.runCommand(BILLING)));
        trial.flags("--situations=pairs");
        find("budget", assertThrows(TrialException.class, () -> trial.runCommand(System.getenv("FIXED"))));
    }

    @TrialTest
    void aTimeoutLeavesNoProcess(Trial trial) {
        trial.in("a").out("b").flags("--patience=1h");
        Thread.currentThread().interrupt();
        find("was stopped", assertThrows(TrialException.class, () -> trial.runCommand(ENDLESS)));
        assertTrue(Thread.interrupted());
        assertEquals(0, ProcessHandle.current().children().count());
    }

    @TrialTest
    void aTimeoutDoesNotEndADebugger(Trial trial) throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        CompletableFuture.runAsync(() -> attachAndDetach(port));
        trial.in("a").out("b").flags("--faults=none", "--replicas=1", "--debug=" + port);
        Thread.currentThread().interrupt();
        TrialFailure failure = assertThrows(TrialFailure.class, () -> trial.run(Greeter.class, "a"));
        assertEquals(true, failure.report().get("occurredAgain"), failure.getMessage());
        assertTrue(Thread.interrupted());
    }

    private static void attachAndDetach(int port) {
        byte[] handshake = "JDWP-Handshake".getBytes(StandardCharsets.US_ASCII);
        while (true) {
            try (Socket debugger = new Socket("127.0.0.1", port)) {
                debugger.getOutputStream().write(handshake);
                debugger.getInputStream().readNBytes(handshake.length + 1);
                return;
            } catch (IOException notOpenYet) {
                LockSupport.parkNanos(100_000_000);
            }
        }
    }

    @Test
    void platformsHaveTheNamesOfTheirJars() {
        assertEquals("darwin-amd64", Binary.platform("Mac OS X", "x86_64"));
        assertEquals("windows-amd64", Binary.platform("Windows 11", "amd64"));
        assertEquals("linux-arm64", Binary.platform("Linux", "aarch64"));
    }
}
