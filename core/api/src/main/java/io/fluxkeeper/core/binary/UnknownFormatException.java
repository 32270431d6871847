package io.fluxkeeper.core.binary;

/**
 * The input has a format or type tag that this release does not know. If the input's checksum is valid, another release
 * wrote the input, and the caller must not treat it as corrupt.
 */
public final class UnknownFormatException extends MalformedBytesException {
    private static final long serialVersionUID = 1L;

    public UnknownFormatException(String message) {
        super(message);
    }
}
