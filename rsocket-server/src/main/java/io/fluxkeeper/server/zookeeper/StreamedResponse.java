package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link ServerReply.Streamed} reply in steps of bounded work and size, so that the event loop stays
 * responsive and the whole frame is never in memory.
 */
abstract class StreamedResponse {

    private static final int STEP_BYTES = 32 << 10;

    /**
     * The maximum number of elements that one call of {@link #step} reads from the tree snapshot. An element is a name
     * or a subtotal of a count, and costs about as much as reading one page of the tree.
     */
    private static final int STEP_ELEMENTS = 512;

    /** The size of the response header, which holds the xid, the zxid and the error code. */
    private static final int HEADER_BYTES = 16;

    private static final int STAT_BYTES = 68;

    private final int xid;
    private final Zxid applied;

    private StreamedResponse(int xid, Zxid applied) {
        this.xid = xid;
        this.applied = applied;
    }

    static StreamedResponse of(int xid, int operation, ServerReply.Streamed reply, Zxid applied) {
        return reply instanceof ServerReply.StreamedNames listing
                ? new Listing(xid, applied, listing, operation == OpCode.GET_CHILDREN_2)
                : new Count(xid, applied, (ServerReply.StreamedCount) reply);
    }

    /**
     * Appends the next part of the frame. A step that only scans appends nothing.
     *
     * @return whether the frame is complete
     */
    abstract boolean step(ByteBuf out);

    final ByteBuf writeHeader(ByteBuf out, int bodyBytes, int error) {
        return out.writeInt(HEADER_BYTES + bodyBytes)
                .writeInt(xid)
                .writeLong(applied.value())
                .writeInt(error);
    }

    private static final class Count extends StreamedResponse {
        private final Iterator<Integer> parts;
        private int count;

        Count(int xid, Zxid applied, ServerReply.StreamedCount reply) {
            super(xid, applied);
            this.parts = reply.parts().iterator();
        }

        @Override
        boolean step(ByteBuf out) {
            for (int i = 0; i < STEP_ELEMENTS && parts.hasNext(); i++) {
                count += parts.next();
            }
            if (parts.hasNext()) {
                return false;
            }
            writeHeader(out, Integer.BYTES, 0).writeInt(count);
            return true;
        }
    }

    /**
     * Streams a list of child names in two passes. The first computes the frame's length prefix, and the second writes
     * the names.
     */
    private static final class Listing extends StreamedResponse {
        private final Iterator<String> unmeasured;
        private final Iterator<String> unwritten;
        private final @Nullable Stat stat;
        private long bodyBytes;
        private int count;
        private boolean measured;

        Listing(int xid, Zxid applied, ServerReply.StreamedNames reply, boolean withStat) {
            super(xid, applied);
            this.unmeasured = reply.names().iterator();
            this.unwritten = reply.names().iterator();
            this.stat = withStat ? reply.stat() : null;
            this.bodyBytes = Integer.BYTES + (withStat ? STAT_BYTES : 0L);
        }

        @Override
        boolean step(ByteBuf out) {
            return measured ? writeNames(out) : measure(out);
        }

        private boolean measure(ByteBuf out) {
            for (int i = 0; i < STEP_ELEMENTS && unmeasured.hasNext(); i++) {
                bodyBytes += Integer.BYTES + unmeasured.next().getBytes(StandardCharsets.UTF_8).length;
                count++;
            }
            if (bodyBytes > Integer.MAX_VALUE - HEADER_BYTES) {
                writeHeader(out, 0, ReplyEncoder.code(ErrorCode.REPLY_TOO_LARGE));
                return true;
            }
            measured = !unmeasured.hasNext();
            if (measured) {
                writeHeader(out, (int) bodyBytes, 0).writeInt(count);
            }
            return false;
        }

        private boolean writeNames(ByteBuf out) {
            for (int i = 0; i < STEP_ELEMENTS && out.readableBytes() < STEP_BYTES && unwritten.hasNext(); i++) {
                ReplyEncoder.writeString(out, unwritten.next());
            }
            boolean complete = !unwritten.hasNext();
            if (complete && stat != null) {
                ReplyEncoder.writeStat(out, stat);
            }
            return complete;
        }
    }
}
