import trial.junit.Trial;
import trial.junit.TrialTest;

class BillingTest {
    @TrialTest
    void mistake(Trial trial) {
        trial.in("orders").out("invoices").run(Billing.class);
    }

    @TrialTest
    void correction(Trial trial) {
        trial.in("orders").out("invoices").flags("--situations", "quick").run(BillingFixed.class);
    }
}
