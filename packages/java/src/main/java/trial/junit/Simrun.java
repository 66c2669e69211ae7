package trial.junit;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A command of simrun that prints one line of JSON. It ends with this JVM at the latest. */
final class Simrun {
    /** It is longer than simrun's own limit for a clean stop. */
    private static final int STOP_SECONDS = 40;
    /** So much of standard error is kept for the message of an error. */
    private static final int KEPT_CHARACTERS = 4000;

    /** Gradle hides System.err, and Surefire may write it to a file. But a user must see where to attach a debugger. */
    private static final PrintStream CONSOLE = new PrintStream(new FileOutputStream(FileDescriptor.err), true);

    private final boolean debugs;
    private final Process process;
    private final CompletableFuture<String> line = new CompletableFuture<>();
    private final CompletableFuture<Void> logged;
    private final StringBuffer said = new StringBuffer();

    Simrun(String command, List<String> args, Map<String, String> variables) {
        debugs = args.stream().takeWhile(arg -> !arg.equals("--"))
            .anyMatch(arg -> arg.matches("--debug(=(?!false).*)?"));
        try {
            ProcessBuilder builder = new ProcessBuilder(Binary.path(), command, "--attached", "--json");
            builder.command().addAll(args);
            builder.environment().putAll(variables);
            process = builder.start();
        } catch (IOException e) {
            throw new TrialException("simrun cannot start", e);
        }
        read(process.getInputStream(), line::complete).thenRun(() -> line.complete(null));
        logged = read(process.getErrorStream(), this::log);
    }

    /** Reads in another thread, because the timeout of a test cannot interrupt a read. */
    private CompletableFuture<Void> read(InputStream stream, Consumer<String> each) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try (BufferedReader reader = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
                reader.lines().forEach(each);
            } catch (IOException | UncheckedIOException e) {
                log("the output of simrun is incomplete: " + e);
            } finally {
                done.complete(null);
            }
        }, "simrun output");
        thread.setDaemon(true);
        thread.start();
        return done;
    }

    private void log(String text) {
        // Build tools replace System.err, and an inherited stream would bypass them.
        (debugs ? CONSOLE : System.err).println(text);
        said.append(text).append('\n');
        said.delete(0, Math.max(said.length() - KEPT_CHARACTERS, 0));
    }

    /** Waits for the line. An interrupt of the thread, as after a timeout, stops a command without a debugger. */
    Map<String, Object> json() {
        try {
            String text = debugs ? line.join() : line.get();
            if (text != null) {
                return Json.parse(text);
            }
            stop();
            throw error();
        } catch (InterruptedException e) {
            stop();
            Thread.currentThread().interrupt();
            throw new TrialException("simrun was stopped", e);
        } catch (ExecutionException | IllegalArgumentException e) {
            stop();
            throw new TrialException("simrun printed no JSON", e);
        }
    }

    /** Ends the command cleanly, also in an interrupted thread, and returns its exit status. */
    int stop() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            process.destroy();
        }
        process.onExit().completeOnTimeout(process, STOP_SECONDS, TimeUnit.SECONDS).join();
        if (process.isAlive()) {
            process.destroyForcibly().onExit().join();
        }
        logged.completeOnTimeout(null, STOP_SECONDS, TimeUnit.SECONDS).join();
        return process.exitValue();
    }

    /** Waits for the end of a command that has a debugger. */
    void awaitDebugger() {
        if (debugs) {
            line.join();
        }
    }

    /** Returns the error of a command that has ended. */
    TrialException error() {
        return new TrialException(said + "(simrun exited with status " + process.exitValue() + ")");
    }
}
