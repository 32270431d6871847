package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.ChildCursor;
import io.fluxkeeper.core.tree.SubtreeSnapshot;
import io.fluxkeeper.core.znode.Stat;
import io.netty.buffer.ByteBuf;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a {@link ServerReply.Streamed} reply in steps of bounded work and size, so that the event loop stays
 * responsive and the whole frame is never in memory.
 */
abstract class StreamedResponse {

    /**
     * The size at which a step stops writing names. Each step costs a system call and a turn of the event loop. The
     * response budget charges a streamed response at least four times this size, which covers its buffers.
     */
    static final int STEP_BYTES = 128 << 10;

    /** Room for the name that crosses {@link #STEP_BYTES}. A longer name makes the buffer grow. */
    private static final int LAST_NAME_BYTES = 1 << 10;

    /** The maximum number of pages that one call of {@link #step} reads from the tree snapshot. */
    private static final int STEP_PAGES = 512;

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
            for (int i = 0; i < STEP_PAGES && parts.hasNext(); i++) {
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
        private final ChildCursor unmeasured;
        private final ChildCursor unwritten;
        private final BinaryWriter chunk = new BinaryWriter(STEP_BYTES + LAST_NAME_BYTES);
        private final @Nullable Stat stat;
        private long bodyBytes;
        private int count;
        private boolean measured;

        Listing(int xid, Zxid applied, ServerReply.StreamedNames reply, boolean withStat) {
            super(xid, applied);
            SubtreeSnapshot.Names names = (SubtreeSnapshot.Names) reply.names();
            this.unmeasured = names.iterator();
            this.unwritten = names.iterator();
            this.stat = withStat ? reply.stat() : null;
            this.bodyBytes = Integer.BYTES + (withStat ? STAT_BYTES : 0L);
        }

        @Override
        boolean step(ByteBuf out) {
            return measured ? writeNames(out) : measure(out);
        }

        private boolean measure(ByteBuf out) {
            int pagesMax = unmeasured.pagesRead() + STEP_PAGES;
            while (unmeasured.hasNext() && unmeasured.pagesRead() < pagesMax) {
                bodyBytes += Integer.BYTES + unmeasured.nextLength();
                unmeasured.skip();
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
            int pagesMax = unwritten.pagesRead() + STEP_PAGES;
            chunk.clear();
            while (unwritten.hasNext() && unwritten.pagesRead() < pagesMax && chunk.size() < STEP_BYTES) {
                unwritten.copyNext(chunk);
            }
            out.writeBytes(chunk.array(), 0, chunk.size());
            boolean complete = !unwritten.hasNext();
            if (complete && stat != null) {
                ReplyEncoder.writeStat(out, stat);
            }
            return complete;
        }
    }
}
