package io.odradek;

/** A broker did not start, or did not do as told. The message says why. */
public class OdradekException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String error;

    OdradekException(String message) {
        this("", message, null);
    }

    OdradekException(String message, Throwable cause) {
        this("", message, cause);
    }

    OdradekException(String error, String message, Throwable cause) {
        super(message, cause);
        this.error = error;
    }

    /** The name of the broker's refusal, such as NOT_CONTROLLER. Empty for other failures. */
    public String error() {
        return error;
    }
}
