package trial.junit;

/** No verdict, or no broker: the input is invalid, or the test was stopped, got stuck or ran out of time. */
public final class TrialException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TrialException(String message) {
        super(message);
    }

    TrialException(String message, Throwable cause) {
        super(message + ": " + cause, cause);
    }
}
