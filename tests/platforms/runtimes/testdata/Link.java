import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Lets the JVM verify each class of a jar. */
public class Link {
    public static void main(String[] args) throws Exception {
        int linked = 0;
        for (ZipEntry entry : Collections.list(new ZipFile(args[0]).entries())) {
            try {
                Class.forName(entry.getName().replace(".class", "").replace('/', '.'), false, Link.class.getClassLoader()).getDeclaredMethods();
                linked++;
            } catch (NoClassDefFoundError e) {
                // An optional library is missing.
            }
        }
        System.out.print(linked);
    }
}
