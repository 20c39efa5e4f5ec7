package io.odradek;

/** A broker did not start, or did not do as told. The message says why. */
public class OdradekException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Of the broker's refusal, or 0. */
    final int status;
    private final String error;

    OdradekException(String message) {
        this(0, "", message, null);
    }

    OdradekException(String message, Throwable cause) {
        this(0, "", message, cause);
    }

    OdradekException(int status, String error, String message, Throwable cause) {
        super(message, cause);
        this.status = status;
        this.error = error;
    }

    /** The name of the broker's refusal, such as NOT_CONTROLLER. Empty for other failures. */
    public String error() {
        return error;
    }
}
