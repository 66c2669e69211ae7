package trial.agent;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Describes stacks, exceptions and values for reports. It calls no toString, which could have effects. */
final class Details {
    /** The names of the user's classes that are loaded. */
    static final Set<String> OWN = ConcurrentHashMap.newKeySet();

    private static final int MOST_FRAMES = 8;
    private static final int MOST_CAUSES = 8;
    private static final int LONGEST_VALUE = 300;
    private static final int LONGEST_VALUES = 1000;
    private static final String CONSUMED = "org.apache.kafka.clients.consumer.ConsumerRecord";
    private static final String PRODUCED = "org.apache.kafka.clients.producer.ProducerRecord";
    private static final String STREAMED = "org.apache.kafka.streams.processor.api.Record";

    private Details() {}

    /** Returns the stack from the method that has called the agent. */
    static StackTraceElement[] stack() {
        StackTraceElement[] all = new Throwable().getStackTrace();
        int first = 0;
        while (first < all.length && all[first].getClassName().startsWith("trial.agent.")) {
            first++;
        }
        return Arrays.copyOfRange(all, first, all.length);
    }

    static void describe(StringBuilder json, StackTraceElement[] stack, Throwable exception, Object[] values) {
        Channel.field(json, "thread", Thread.currentThread().getName());
        frames(json, stack);
        caller(json, stack);
        if (exception != null) {
            error(json, exception);
        }
        if (values == null) {
            return;
        }
        StringBuilder text = new StringBuilder();
        Object record = null;
        for (int i = values.length - 1; i >= 0; i--) { // the innermost variables first
            value(text, values[i], 2);
            if (record == null && values[i] != null && values[i].getClass().getName().equals(CONSUMED)) {
                record = values[i];
            }
        }
        Channel.field(json, "values", text.toString());
        if (record != null) {
            json.append(",\"record\":{\"partition\":").append(get(record, "partition")).append(",\"offset\":").append(get(record, "offset"));
            Channel.field(json, "topic", String.valueOf(get(record, "topic")));
            json.append('}');
        }
    }

    /** Adds the class that has called the innermost method, unless only the runtime has. */
    private static void caller(StringBuilder json, StackTraceElement[] stack) {
        for (int i = 1; i < stack.length; i++) {
            String name = stack[i].getClassName();
            boolean isRuntime = name.startsWith("java.") || name.startsWith("jdk.") || name.startsWith("sun.") || name.startsWith("com.sun.");
            if (name.equals("java.util.concurrent.FutureTask") || name.startsWith("java.util.concurrent.CompletableFuture")
                || name.equals("java.util.concurrent.ForkJoinTask") || name.startsWith("java.util.concurrent.StructuredTaskScope")
                || !isRuntime && !name.equals(stack[0].getClassName()) && !name.contains("$$")) {
                Channel.field(json, "caller", name);
                return;
            }
        }
    }

    private static void frames(StringBuilder json, StackTraceElement[] stack) {
        json.append(",\"stack\":[");
        int count = 0;
        for (StackTraceElement frame : stack) {
            if (count < MOST_FRAMES && OWN.contains(frame.getClassName())) {
                json.append(count++ == 0 ? "" : ",").append("{\"line\":").append(frame.getLineNumber());
                Channel.field(json, "class", frame.getClassName());
                Channel.field(json, "method", frame.getMethodName());
                json.append('}');
            }
        }
        json.append(']');
    }

    /** Returns an exception and its causes. */
    static List<Throwable> causes(Throwable exception) {
        List<Throwable> all = new ArrayList<>();
        for (Throwable t = exception; t != null && all.size() < MOST_CAUSES; t = cause(t)) {
            all.add(t);
        }
        return all;
    }

    /** Adds an exception. Its frames are those of the deepest cause that has passed the user's code. */
    static void error(StringBuilder json, Throwable exception) {
        StackTraceElement[] origin = {};
        Throwable root = exception;
        for (Throwable cause : causes(exception)) {
            root = cause;
            StackTraceElement[] stack = stackOf(cause);
            for (StackTraceElement frame : stack) {
                origin = OWN.contains(frame.getClassName()) ? stack : origin;
            }
        }
        String message = message(exception);
        if (root != exception && !message.contains(root.getClass().getName())) {
            message += (message.isEmpty() ? "" : "; ") + "caused by " + root.getClass().getName() + ": " + message(root);
        }
        json.append(",\"exception\":{");
        Channel.field(json, "type", exception.getClass().getName());
        Channel.field(json, "message", message);
        frames(json, origin);
        json.append('}');
    }

    // An exception of the user may override the methods below, and fail in them. That is no failure of the agent.

    private static String message(Throwable exception) {
        try {
            return Objects.toString(exception.getMessage(), "");
        } catch (Throwable e) {
            return "";
        }
    }

    private static Throwable cause(Throwable exception) {
        try {
            return exception.getCause();
        } catch (Throwable e) {
            return null;
        }
    }

    private static StackTraceElement[] stackOf(Throwable exception) {
        try {
            return exception.getStackTrace().clone();
        } catch (Throwable e) {
            return new StackTraceElement[0];
        }
    }

    /** Adds the texts and numbers in a value, in records, and in the user's objects. */
    private static void value(StringBuilder text, Object value, int depth) {
        if (value == null || text.length() > LONGEST_VALUES) {
            return;
        }
        String type = value.getClass().getName();
        if (value instanceof String || value instanceof Long || value instanceof Integer || value instanceof java.util.UUID) {
            String s = value.toString();
            text.append(s, 0, Math.min(s.length(), LONGEST_VALUE)).append(' ');
        } else if (value instanceof byte[]) {
            byte[] bytes = (byte[]) value;
            text.append(new String(bytes, 0, Math.min(bytes.length, LONGEST_VALUE), StandardCharsets.ISO_8859_1)).append(' ');
        } else if (type.equals(CONSUMED) || type.equals(PRODUCED) || type.equals(STREAMED)) {
            value(text, get(value, "key"), depth);
            value(text, get(value, "value"), depth);
        } else if (depth > 0 && OWN.contains(type)) {
            try {
                for (Field field : value.getClass().getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        value(text, field.get(value), depth - 1);
                    }
                }
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                // A module hides the fields, or the type of one is missing.
            }
        }
    }

    private static Object get(Object record, String name) {
        try {
            Field field = record.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(record);
        } catch (ReflectiveOperationException | RuntimeException e) {
            return null;
        }
    }
}
