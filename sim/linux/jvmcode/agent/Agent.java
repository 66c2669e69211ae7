package trial.agent;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.charset.StandardCharsets;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Hands the user's classes to Trial when they are loaded, and gets them back with calls of {@link Probes}.
 *
 * <p>The agent is compiled for Java 8. It uses no lambdas, because the first one costs a JVM much time.
 */
public final class Agent implements ClassFileTransformer {
    /** The package of the class loader for "java Main.java", whose classes are in no file. */
    private static final String SOURCE_LAUNCHER = "com.sun.tools.javac.launcher.";

    /** Trial puts this among the wanted classes if the application class loader is the only one that loads them. */
    private static final String LOAD_ALL = "load all";

    /** The transformer that {@link #retire} removes, or null. */
    private static volatile Agent retiring;

    private final Set<String> wanted;

    private Agent(Set<String> wanted) {
        this.wanted = wanted;
    }

    /** Asks Trial which classes it wants. Without any, the JVM does not have to show its classes at all. */
    public static void premain(String options, Instrumentation instrumentation) {
        // A script may give the option twice.
        if (Channel.instrumentation != null || Channel.send("{\"op\":\"hello\"}") == null) {
            return;
        }
        Channel.instrumentation = instrumentation;
        try {
            StringBuilder launch = new StringBuilder();
            for (String name : new String[] {"user.dir", "java.class.path", "jdk.module.path", "sun.java.command"}) {
                launch.append(System.getProperty(name, "")).append('\0');
            }
            StringBuilder message = Channel.begin("launch");
            message.append(",\"flagsAt\":").append(Channel.address(Probes.FLAGS)).append(",\"room\":").append(Probes.FLAGS.capacity());
            byte[] names = Channel.exchange(message, launch.toString().getBytes(StandardCharsets.UTF_8));
            if (names != null) {
                String[] wanted = new String(names, StandardCharsets.UTF_8).split("\n");
                Agent agent = new Agent(new LinkedHashSet<>(Arrays.asList(wanted)));
                retiring = agent.wanted.contains(LOAD_ALL) ? agent : null;
                instrumentation.addTransformer(agent);
            }
        } catch (Throwable e) {
            if (!Channel.fail(e)) {
                report("", e.toString());
            }
        }
    }

    /**
     * Loads the wanted classes without initializing them, and removes the transformer, which makes each other class costly. The first
     * line of the user calls it, because other agents have started by then and see these classes, too.
     */
    static void retire() {
        Agent agent = retiring;
        if (agent == null) {
            return;
        }
        retiring = null;
        for (String name : agent.wanted) {
            try {
                if (name.indexOf(' ') < 0) {
                    Class.forName(name.replace('/', '.'), false, ClassLoader.getSystemClassLoader());
                }
            } catch (ClassNotFoundException | LinkageError | SecurityException e) {
                if (!agent.wanted.contains("library ".concat(name))) {
                    return; // another loader may load it later
                }
            }
        }
        Channel.instrumentation.removeTransformer(agent);
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> redefined, ProtectionDomain domain, byte[] bytes) {
        if (loader == null || name == null || !wanted.contains(name) && !loader.getClass().getName().startsWith(SOURCE_LAUNCHER)) {
            return null;
        }
        if (!seesAgent(loader)) {
            report(name, "its class loader hides the agent");
            return null;
        }
        try {
            StringBuilder message = Channel.begin("class");
            Channel.field(message, "class", name);
            Channel.field(message, "loader", loader.getClass().getName());
            byte[] rewritten = Channel.exchange(message, bytes);
            if (rewritten != null && !wanted.contains("library " + name)) {
                Details.OWN.add(name.replace('/', '.'));
            }
            return rewritten;
        } catch (Throwable e) {
            if (!Channel.fail(e)) {
                report(name, e.toString());
            }
            return null;
        }
    }

    private static boolean seesAgent(ClassLoader loader) {
        try {
            return Class.forName(Probes.class.getName(), false, loader) == Probes.class;
        } catch (ClassNotFoundException | LinkageError | RuntimeException e) {
            return false;
        }
    }

    private static void report(String name, String reason) {
        StringBuilder message = Channel.begin("unwatched");
        Channel.field(message, "class", name);
        Channel.field(message, "reason", reason);
        Channel.send(message.append('}').toString());
    }
}
