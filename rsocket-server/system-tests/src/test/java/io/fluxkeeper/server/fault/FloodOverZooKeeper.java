package io.fluxkeeper.server.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** ZooKeeper's protocol. A kind is the name of an operation code. */
final class FloodOverZooKeeper implements FloodProtocol {
    /** The operation codes that the server knows, by name. */
    static final Map<String, Integer> OPERATIONS = operations();

    private static final int EVENT_XID = -1;
    private static final int HEADER_BYTES = 16;

    private int xid;
    private boolean multi;

    private static Map<String, Integer> operations() {
        Map<String, Integer> codes = new TreeMap<>();
        try {
            for (Field field :
                    Class.forName("io.fluxkeeper.server.zookeeper.OpCode").getDeclaredFields()) {
                if (field.getType() == int.class && Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    codes.put(field.getName(), field.getInt(null));
                }
            }
        } catch (ReflectiveOperationException moved) {
            throw new LinkageError("the list of operation codes has moved", moved);
        }
        return codes;
    }

    /** Encodes fields; a list is written with its length, and an array of objects without. */
    static byte[] jute(Object... fields) {
        ByteBuf out = Unpooled.buffer();
        write(out, fields);
        byte[] bytes = ByteBufUtil.getBytes(out);
        out.release();
        return bytes;
    }

    private static void write(ByteBuf out, Object field) {
        if (field instanceof Integer number) {
            out.writeInt(number);
        } else if (field instanceof Long number) {
            out.writeLong(number);
        } else if (field instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else if (field instanceof String text) {
            write(out, text.getBytes(UTF_8));
        } else if (field instanceof byte[] bytes) {
            out.writeInt(bytes.length).writeBytes(bytes);
        } else if (field instanceof List<?> list) {
            write(out.writeInt(list.size()), list.toArray());
        } else {
            for (Object each : (Object[]) field) {
                write(out, each);
            }
        }
    }

    @Override
    public int bytesMax() {
        return 1_000_000;
    }

    @Override
    public boolean open(FloodConnection connection) throws IOException {
        connection.write(jute((Object) jute(0, 0L, 20_000, 0L, new byte[16], false)));
        DataInputStream in = connection.in();
        return ByteBuffer.wrap(in.readNBytes(in.readInt())).getInt(Integer.BYTES) > 0; // the session's timeout
    }

    @Override
    public byte[] frame(String kind, byte[] body) {
        multi = kind.startsWith("MULTI");
        return ByteBuffer.allocate(12 + body.length)
                .putInt(8 + body.length)
                .putInt(++xid)
                .putInt(OPERATIONS.get(kind))
                .put(body)
                .array();
    }

    @Override
    public boolean readAccepted(DataInputStream in) throws IOException {
        ByteBuffer reply;
        do {
            reply = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        } while (reply.getInt(0) == EVENT_XID);
        return reply.getInt(HEADER_BYTES - Integer.BYTES) == 0
                && !(multi && reply.getInt(HEADER_BYTES) == OPERATIONS.get("ERROR"));
    }
}
