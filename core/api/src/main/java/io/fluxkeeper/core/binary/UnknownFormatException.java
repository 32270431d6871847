package io.fluxkeeper.core.binary;

/**
 * The input has an unknown format or type tag, so another version may have written it. A caller that has verified the
 * checksum must not treat this as corruption.
 */
public final class UnknownFormatException extends MalformedBytesException {
    private static final long serialVersionUID = 1L;

    public UnknownFormatException(String message) {
        super(message);
    }
}
