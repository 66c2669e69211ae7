package trial.junit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tests a service with fault injection, as in {@code trial.in("orders").out("invoices").run(Billing.class)}.
 *
 * <p>The methods that run it return the JSON of {@code simrun try --json} after a pass. Otherwise they throw a
 * {@link TrialFailure} or a {@link TrialException}. Settings carry over to later runs in the same test.
 */
public final class Trial {
    private final String name;
    private final Supplier<Optional<String>> replay;
    private final Flags flags = new Flags();
    private final List<String> java = new ArrayList<>(List.of(Build.java().toString()));
    private int count;
    private volatile Simrun latest;

    Trial(String name, Supplier<Optional<String>> replay) {
        this.name = name;
        this.replay = replay;
    }

    /** Adds a topic that the service reads. Trial sends records to it. */
    public Trial in(String topic) {
        return flags("--in=" + topic);
    }

    /** Sets the topic that the service writes. */
    public Trial out(String topic) {
        flags.set("--out", topic);
        return this;
    }

    /** Adds a guarantee to check, such as {@code once}. The default is {@code at-least-once}. */
    public Trial promise(String promise) {
        return flags("--promise=" + promise);
    }

    /** Sets an environment variable. The value can use placeholders such as <code>{{brokers}}</code>. */
    public Trial env(String variable, String value) {
        return flags("--env=" + variable + "=" + value);
    }

    /** Adds any flags of {@code simrun try}, as in {@code flags("--dead-letter", "orders.DLT")}. */
    public Trial flags(String... words) {
        flags.add(words);
        return this;
    }

    /** Adds options for the JVM of the service. It does not get those of the test. */
    public Trial jvmOptions(String... options) {
        java.addAll(List.of(options));
        return this;
    }

    /** Tests a main class, with the JDK and the class path of the test. */
    public Map<String, Object> run(Class<?> main, String... args) {
        return run(main.getName(), args);
    }

    /** Tests a main class by its name, such as Kotlin's {@code shop.BillingKt}. */
    public Map<String, Object> run(String main, String... args) {
        return runJava(List.of("@" + ClassPath.argumentFile(), main), args);
    }

    /** Tests an executable jar, with the JDK of the test. */
    public Map<String, Object> runJar(Path jar, String... args) {
        // A shard starts in any case, so that its failure replaces its earlier report.
        if (!Files.isRegularFile(jar) && !flags.has("--shard")) {
            throw new TrialException("there is no " + jar.toAbsolutePath()
                + "; build it before this test, as Maven does for Failsafe tests, or test the main class instead");
        }
        return runJava(List.of("-jar", jar.toString()), args);
    }

    /** Tests any program. */
    public Map<String, Object> runCommand(String... command) {
        List<String> subject = new ArrayList<>(List.of("--"));
        subject.addAll(List.of(command));
        return execute(subject);
    }

    /** Tests the services of a trial.yaml or of a Compose file. */
    public Map<String, Object> runFile(Path file) {
        return execute(List.of("--file=" + file));
    }

    /** Keeps the JVM of a test alive whose thread JUnit has abandoned after a timeout. */
    void awaitDebugger() {
        if (latest != null) {
            latest.awaitDebugger();
        }
    }

    private Map<String, Object> runJava(List<String> program, String... args) {
        List<String> command = new ArrayList<>(java);
        command.addAll(program);
        command.addAll(List.of(args));
        return runCommand(command.toArray(String[]::new));
    }

    private Map<String, Object> execute(List<String> subject) {
        count++;
        List<String> args = new ArrayList<>(List.of("--test=" + name + (count == 1 ? "" : " " + count)));
        args.addAll(flags.forRun());
        args.addAll(subject);
        Map<String, String> variables = replay.get().map(value -> Map.of("TRIAL_REPLAY", value)).orElse(Map.of());
        Simrun simrun = new Simrun("try", args, variables);
        latest = simrun;
        Map<String, Object> report = simrun.json();
        int status = simrun.stop();
        String text = ((String) report.get("text")).strip();
        if (!"pass".equals(report.get("verdict"))) {
            if (status == 1) {
                throw new TrialFailure(text, report);
            }
            throw new TrialException(text);
        }
        if (status != 0) {
            throw simrun.error();
        }
        System.err.println(text);
        return report;
    }
}
