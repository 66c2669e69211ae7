package trial.agent;

import java.lang.instrument.Instrumentation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.util.Collections;
import java.util.Map;
import java.util.Set;

/** Sends messages to Trial. A message is JSON in the name of a symbolic link, and the target of the link is the reply. */
final class Channel {
    private static final int LONGEST_TEXT = 1000;

    /** It is null until the agent has started. */
    static Instrumentation instrumentation;

    /** Trial reads and writes larger data here. */
    private static ByteBuffer buffer;
    private static long bufferAt;

    private Channel() {}

    /** Returns the reply, or null if Trial does not watch this process. The call blocks while a fault delays the thread. */
    static String send(String message) {
        try {
            return Files.readSymbolicLink(Paths.get("/run/trial/agent/".concat(message))).toString();
        } catch (Exception e) {
            return null;
        }
    }

    /**
     * Reports an error in the agent, which ends the run without a verdict. If the program has only run out of memory or stack, or
     * forbids what the agent does, it goes on without the event, and the result is false.
     */
    static boolean fail(Throwable error) {
        if (error instanceof VirtualMachineError || error instanceof SecurityException || error.getClass().getName().equals("java.lang.ThreadDeath")) {
            return false;
        }
        StringBuilder message = new StringBuilder("{\"op\":\"failure\"");
        field(message, "text", error.toString());
        send(message.append('}').toString());
        return true;
    }

    /** Gives Trial some bytes, and returns its answer, or null if it has none. */
    static synchronized byte[] exchange(StringBuilder message, byte[] question) throws ReflectiveOperationException {
        String complete = withBuffer(message, question.length);
        buffer.put(question);
        String reply = send(complete);
        int size = reply == null ? 0 : Integer.parseInt(reply);
        if (size == 0 || send(withBuffer(begin("answer"), size)) == null) {
            return null;
        }
        byte[] answer = new byte[size];
        buffer.get(answer);
        return answer;
    }

    /** Makes room in the buffer, and ends a message with its address. */
    private static String withBuffer(StringBuilder message, int size) throws ReflectiveOperationException {
        if (buffer == null || buffer.capacity() < size) {
            buffer = ByteBuffer.allocateDirect(Math.max(2 * size, 1 << 16));
            bufferAt = address(buffer);
        }
        ((Buffer) buffer).clear();
        return message.append(",\"at\":").append(bufferAt).append(",\"size\":").append(size).append('}').toString();
    }

    /** Java 22 has an API for addresses, and Java 24 warns of Unsafe. */
    static long address(ByteBuffer direct) throws ReflectiveOperationException {
        if (Double.parseDouble(System.getProperty("java.class.version")) >= 66) {
            Class<?> segment = Class.forName("java.lang.foreign.MemorySegment");
            return (Long) segment.getMethod("address").invoke(segment.getMethod("ofBuffer", Buffer.class).invoke(null, direct));
        }
        Field address = Buffer.class.getDeclaredField("address");
        Class<?> type;
        try {
            type = Class.forName("sun.misc.Unsafe");
        } catch (ClassNotFoundException e) { // a program of modules has only those that it requires
            openBuffers();
            address.setAccessible(true);
            return address.getLong(direct);
        }
        Field instance = type.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        Object unsafe = instance.get(null);
        Object offset = type.getMethod("objectFieldOffset", Field.class).invoke(unsafe, address);
        return (Long) type.getMethod("getLong", Object.class, long.class).invoke(unsafe, direct, offset);
    }

    /** Opens java.nio to the class path. That is only the last resort, because it could hide that a program lacks --add-opens. */
    private static void openBuffers() throws ReflectiveOperationException {
        Method module = Class.class.getMethod("getModule");
        Object opens = Collections.singletonMap("java.nio", Collections.singleton(module.invoke(Channel.class)));
        Instrumentation.class.getMethod("redefineModule", module.getReturnType(), Set.class, Map.class, Map.class, Set.class, Map.class)
            .invoke(instrumentation, module.invoke(Buffer.class), Collections.emptySet(), Collections.emptyMap(), opens,
                Collections.emptySet(), Collections.emptyMap());
    }

    /** Begins a message. */
    static StringBuilder begin(String op) {
        return new StringBuilder(256).append("{\"op\":\"jvm-").append(op).append('"');
    }

    /** Adds a text to a JSON object. A path may have neither slashes nor all characters. */
    static void field(StringBuilder json, String name, String value) {
        json.append(json.charAt(json.length() - 1) == '{' ? "\"" : ",\"").append(name).append("\":\"");
        for (int i = 0; i < Math.min(value.length(), LONGEST_TEXT); i++) {
            char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c < ' ' || c > '~' || c == '/') {
                json.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
            } else {
                json.append(c);
            }
        }
        json.append('"');
    }
}
