package trial.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import trial.junit.Trial;
import trial.junit.TrialException;
import trial.junit.TrialTest;

/** The calls that are new for users of commit f086df7b. Never change them. */
class CommitF086df7bTest {
    private static final String BILLING = System.getenv("BILLING");

    @TrialTest
    void aLaterRunKeepsEarlierResponses(Trial trial) {
        trial.in("orders").out("invoices").flags("--faults=none", "--response=/stock=200 true");
        assertEquals("pass", trial.runCommand(BILLING).get("verdict"));

        trial.flags("--response=FETCH /stock=200");
        assertThrows(TrialException.class, () -> trial.runCommand(BILLING));

        trial.flags("--response=/card=404");
        String error = assertThrows(TrialException.class, () -> trial.runCommand(BILLING)).getMessage();
        assertTrue(error.contains("FETCH"), error);
    }
}
