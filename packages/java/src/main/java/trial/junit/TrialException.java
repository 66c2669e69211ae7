package trial.junit;

/** There is no verdict, or no broker: the input is wrong, or the trial was stopped, is stuck or lacks time. */
public final class TrialException extends RuntimeException {
    private static final long serialVersionUID = 1;

    TrialException(String message) {
        super(message);
    }

    TrialException(String message, Throwable cause) {
        super(message + ": " + cause, cause);
    }
}
