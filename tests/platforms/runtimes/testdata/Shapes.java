import java.io.StringReader;
import java.util.concurrent.TimeUnit;

/** Each catch block is marked. The compiler adds many other handlers. */
public class Shapes {
    static int resources(StringReader given) {
        try (StringReader a = new StringReader(""); StringReader b = given) {
            return a.read() + b.read();
        } catch (java.io.IOException | IllegalStateException e) { // handler
            return 0;
        } finally {
            System.out.println("done");
        }
    }

    void locks(TimeUnit unit, long n, String name) {
        synchronized (this) {
            switch (unit) {
                case DAYS: n++; break;
                case HOURS: n--; break;
                default:
            }
        }
        try {
            System.out.println(new StringBuilder(n > 0 ? name : ""));
        } catch (Throwable t) { // handler
            t.printStackTrace();
            throw t;
        }
    }

    Runnable closes(StringReader reader) {
        return () -> {
            try {
                reader.read();
            } catch (Throwable t) { // handler
                reader.close();
            }
            try {
                reader.read();
            } catch (Exception ignored) { } // handler
        };
    }
}
