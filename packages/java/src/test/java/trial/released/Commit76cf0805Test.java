package trial.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import trial.junit.Trial;
import trial.junit.TrialException;
import trial.junit.TrialTest;

/** The calls that are new for users of commit 76cf0805. Never change them. */
class Commit76cf0805Test {
    private static final String BILLING = System.getenv("BILLING");

    @TrialTest
    void newFlags(Trial trial) {
        trial.in("orders").out("invoices").flags("--faults=none", "--code=off", "--no-shortcuts", "--previous=A=1");
        assertEquals("pass", trial.runCommand(BILLING).get("verdict"));

        trial.flags("--debug", "--at=end");
        String error = assertThrows(TrialException.class, () -> trial.runCommand(BILLING)).getMessage();
        assertTrue(error.contains("needs a moment before the end"), error);
    }
}
