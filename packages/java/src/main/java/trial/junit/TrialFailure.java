package trial.junit;

import java.util.Map;

/** The service violated a guarantee or doesn't work. The message includes the events and the replay command. */
public final class TrialFailure extends AssertionError {
    private static final long serialVersionUID = 1;

    private final transient Map<String, Object> report;

    TrialFailure(String text, Map<String, Object> report) {
        super(text);
        this.report = report;
    }

    /** Returns the JSON of {@code simrun try --json}. */
    public Map<String, Object> report() {
        return report;
    }
}
