package io.fluxkeeper.core.protocol;

/** A request could not be parsed or is invalid. The message is one sentence, meant for the client. */
public final class MalformedRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /** @param code {@code MALFORMED} for a syntax or type error, {@code BAD_ARGUMENTS} for an invalid value */
    public MalformedRequestException(ErrorCode code, String message) {
        super(message, null, false, false); // a client error, so a stack trace would not help
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }

    /** Returns the message for the client, which is never null. */
    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
