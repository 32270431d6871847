package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.binary.UnknownFormatException;
import java.util.HashMap;
import java.util.Map;

/** Looks up error codes by their wire number. */
public final class ErrorCodes {
    private static final Map<Integer, ErrorCode> BY_WIRE_CODE = new HashMap<>();

    static {
        for (ErrorCode code : ErrorCode.values()) {
            BY_WIRE_CODE.put(code.wireCode(), code);
        }
    }

    private ErrorCodes() {}

    /** @throws UnknownFormatException if no code has this number */
    public static ErrorCode ofWireCode(int wireCode) {
        ErrorCode code = BY_WIRE_CODE.get(wireCode);
        if (code == null) {
            throw new UnknownFormatException("error code " + wireCode + " is unknown");
        }
        return code;
    }
}
