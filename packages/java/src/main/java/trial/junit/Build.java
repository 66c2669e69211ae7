package trial.junit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The folders and commands of the build tool that runs the test. */
final class Build {
    private static final boolean MAVEN = System.getProperty(ClassPath.SUREFIRE) != null;
    private static final boolean GRADLE = System.getProperty("org.gradle.test.worker") != null;
    private static final Pattern SETTINGS = Pattern.compile(" (surefire[-\\w]*tmp)\\b");

    private Build() {
    }

    static Path java() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }

    static Path reports() {
        return GRADLE ? Path.of("build", "reports", "trial") : Path.of("target", "surefire-reports", "trial");
    }

    /** Returns the command that runs only the test CLASS#METHOD, or "" if the tool is unknown. */
    static String commandFor(String test) {
        if (GRADLE) {
            return "./gradlew test --tests " + quoted(test.replace('#', '.'));
        }
        String javaCommand = System.getProperty("sun.java.command", "");
        return MAVEN ? mavenCommand(test, isFailsafe(Path.of("target"), javaCommand)) : "";
    }

    /** By default both plug-ins fail in each module without the test. Failsafe has two names for its property. */
    static String mavenCommand(String test, boolean failsafe) {
        String inOneModule = " -Dsurefire.failIfNoSpecifiedTests=false";
        if (!failsafe) {
            return "mvn test -Dtest=" + quoted(test) + inOneModule;
        }
        return "mvn verify -Dit.test=" + quoted(test) + " -Dtest=none" + inOneModule
            + " -Dfailsafe.failIfNoSpecifiedTests=false -Dit.failIfNoSpecifiedTests=false";
    }

    /** Surefire and Failsafe start a JVM alike. Only its file of settings differs, in the folder of the reports. */
    static boolean isFailsafe(Path target, String javaCommand) {
        Matcher name = SETTINGS.matcher(javaCommand);
        if (!name.find()) {
            return false;
        }
        try (InputStream in = Files.newInputStream(target.resolve("surefire").resolve(name.group(1)))) {
            Properties settings = new Properties();
            settings.load(in);
            return settings.getProperty("reportsDirectory", "").contains("failsafe-reports");
        } catch (IOException e) {
            return false;
        }
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /**
     * Writes a file below the build folder unless it exists, so its name must follow from its content. It stays after
     * the test, because replay lines name it. Several JVMs may write it at once.
     */
    static synchronized Path keep(Path name, InputStream content, boolean executable) throws IOException {
        Path file = Path.of(GRADLE ? "build" : "target", "trial").resolve(name);
        if (Files.exists(file)) {
            return file;
        }
        Files.createDirectories(file.getParent());
        Path draft = file.resolveSibling(UUID.randomUUID() + ".new");
        try {
            Files.copy(content, draft);
            draft.toFile().setExecutable(executable, false);
            Files.move(draft, file);
        } catch (IOException e) {
            Files.deleteIfExists(draft);
            if (!Files.exists(file)) {
                throw e;
            }
        }
        return file;
    }
}
