package io.fluxkeeper.core.binary;

/**
 * Bytes that may be sound and have a format, or name a kind of thing, that this program does not know: another version
 * wrote them. Whoever is sure that they are what was written must not take them for damaged.
 */
public final class UnknownFormatException extends MalformedBytesException {
    private static final long serialVersionUID = 1L;

    public UnknownFormatException(String message) {
        super(message);
    }
}
