package io.fluxkeeper.server.zookeeper;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;

/** Generates near-valid request frames: the fields and their order are right, but most frames contain an error. */
final class FrameGenerator {
    private static final List<String> STRINGS = List.of(
            "/",
            "/a",
            "/a/b",
            "",
            "a",
            "//",
            "/a/",
            "/a/../b",
            "/\u0000",
            "/zookeeper/config",
            "/\u00e9\ud83d\ude00",
            "world",
            "anyone",
            "auth",
            "digest",
            "user:password",
            "ip",
            "127.0.0.1/8");
    private static final int[] NUMBERS = {0, 1, -1, 2, 5, 31, 255, 1 << 20, Integer.MAX_VALUE, Integer.MIN_VALUE};

    private final Random random;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(bytes);

    FrameGenerator(Random random) {
        this.random = random;
    }

    /** @param kinds the operation codes to choose from */
    byte[] frame(int[] kinds) {
        try {
            out.writeInt(0); // the length
            out.writeInt(random.nextInt());
            int kind = kinds[random.nextInt(kinds.length)];
            out.writeInt(kind);
            if (kind == OpCode.MULTI || kind == OpCode.MULTI_READ) {
                multi(kinds);
            } else {
                fields(kind);
            }
        } catch (IOException neverInMemory) {
            throw new UncheckedIOException(neverInMemory);
        }
        byte[] frame = bytes.toByteArray();
        ByteBuffer.wrap(frame).putInt(0, frame.length - 4);
        return random.nextInt(3) == 0 ? frame : damaged(frame);
    }

    private void multi(int[] kinds) throws IOException {
        for (int i = random.nextInt(6); i > 0; i--) {
            int kind = kinds[random.nextInt(8)];
            out.writeInt(kind);
            out.writeBoolean(false);
            out.writeInt(-1);
            fields(kind);
        }
        out.writeInt(-1);
        out.writeBoolean(true);
        out.writeInt(-1);
    }

    private void fields(int kind) throws IOException {
        switch (kind) {
            case OpCode.CREATE, OpCode.CREATE_2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> {
                string();
                string();
                acl();
                out.writeInt(random.nextInt(8));
                out.writeLong(number());
            }
            case OpCode.SET_DATA -> {
                string();
                string();
                out.writeInt(number());
            }
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES_2 -> {
                out.writeLong(number());
                for (int i = 0; i < 5; i++) {
                    int count = random.nextInt(4);
                    out.writeInt(count);
                    for (int j = 0; j < count; j++) {
                        string();
                    }
                }
            }
            case OpCode.AUTH -> {
                out.writeInt(0);
                string();
                string();
            }
            default -> {
                string();
                out.writeInt(number());
            }
        }
    }

    private void acl() throws IOException {
        int count = random.nextInt(3);
        out.writeInt(count);
        for (int i = 0; i < count; i++) {
            out.writeInt(random.nextInt(33));
            string();
            string();
        }
    }

    private void string() throws IOException {
        byte[] text = STRINGS.get(random.nextInt(STRINGS.size())).getBytes(StandardCharsets.UTF_8);
        out.writeInt(text.length);
        out.write(text);
    }

    private int number() {
        return NUMBERS[random.nextInt(NUMBERS.length)];
    }

    /** Overwrites a number at a random offset, flips some bits, or truncates the frame. */
    private byte[] damaged(byte[] frame) {
        ByteBuffer buffer = ByteBuffer.wrap(frame);
        switch (random.nextInt(4)) {
            case 0 -> buffer.putInt(random.nextInt(frame.length - 3), number());
            case 1 -> buffer.putInt(0, number());
            case 2 -> {
                for (int i = random.nextInt(8); i >= 0; i--) {
                    frame[4 + random.nextInt(frame.length - 4)] = (byte) random.nextInt();
                }
            }
            default -> {
                byte[] shorter = java.util.Arrays.copyOf(frame, 4 + random.nextInt(frame.length - 4));
                ByteBuffer.wrap(shorter).putInt(0, shorter.length - 4);
                return shorter;
            }
        }
        return frame;
    }
}
