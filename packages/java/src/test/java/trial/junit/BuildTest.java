package trial.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildTest {
    @Test
    void theCommandPassesModulesWithoutTheTest() {
        assertEquals("mvn test -Dtest='A#b' -Dsurefire.failIfNoSpecifiedTests=false", Build.commandFor("A#b"));
    }

    @Test
    void aTestOfFailsafeGetsANewJar(@TempDir Path target) throws Exception {
        Path settings = Files.createDirectory(target.resolve("surefire")).resolve("surefire-1_4tmp");
        String command = "/my shop/target/surefire/surefirebooter-1_6.jar /my shop/target/surefire 2026-jvmRun1 "
            + "surefire-1_4tmp surefire_1-1_5tmp";
        assertFalse(Build.isFailsafe(target, command));
        Files.writeString(settings, "reportsDirectory=/my shop/target/failsafe-reports");
        assertTrue(Build.isFailsafe(target, command));
        assertTrue(Build.mavenCommand("A#b", true).startsWith("mvn verify -Dit.test='A#b' -Dtest=none "));
    }
}
