package io.fluxkeeper.core.binary;

/** The input cannot be decoded: for example, it is truncated or has an invalid length or an unknown tag. */
public class MalformedBytesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedBytesException(String message) {
        super(message, null, false, false);
    }
}
