package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import io.fluxkeeper.core.binary.EncodedStrings;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes the names of a listing as CBOR by copying their bytes, with the same result as for a list of strings. */
final class CborNames extends StdSerializer<EncodedStrings> {
    private static final long serialVersionUID = 1L;

    /** Jackson splits a string of several thousand characters into chunks, but would not split its bytes. */
    private static final int COPIED_BYTES_MAX = 1_000;

    CborNames() {
        super(EncodedStrings.class);
    }

    @Override
    public void serialize(EncodedStrings names, JsonGenerator out, SerializerProvider provider) throws IOException {
        byte[] bytes = names.array();
        ByteBuffer lengths = ByteBuffer.wrap(bytes);
        out.writeStartArray(names, names.size());
        for (int index = 0, at = 0; index < names.size(); index++) {
            int length = lengths.getInt(at);
            at += Integer.BYTES;
            if (length <= COPIED_BYTES_MAX) {
                out.writeUTF8String(bytes, at, length);
            } else {
                out.writeString(names.get(index));
            }
            at += length;
        }
        out.writeEndArray();
    }
}
