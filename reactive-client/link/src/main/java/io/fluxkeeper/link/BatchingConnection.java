package io.fluxkeeper.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.rsocket.DuplexConnection;
import io.rsocket.RSocketErrorException;
import io.rsocket.frame.FrameLengthCodec;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Writes RSocket frames directly to a TCP channel, and flushes once per batch of frames. This bypasses RSocket's own
 * transport, which wraps each frame in an extra composite buffer and passes it through two queues. That overhead costs
 * about as much as the write system call. As in RSocket's transport, only the senders' flow control limits the number
 * of queued frames.
 */
public final class BatchingConnection extends ForwardingConnection {
    /**
     * A frame up to this size is copied into the same buffer as its length prefix. For small frames, copying is cheaper
     * than a gathering write of two buffers.
     */
    static final int COPIED_BYTES_MAX = 8 << 10;

    /**
     * The maximum number of frames that one event loop task writes. The limit keeps a fast sender on another thread
     * from monopolizing the event loop.
     */
    static final int BATCH_FRAMES_MAX = 256;

    private final Channel channel;
    private final Queue<ByteBuf> frames = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /**
     * Creates a connection that writes its frames to {@code channel}.
     *
     * @param source RSocket's own connection on the same channel. It remains responsible for receiving frames and for
     *     closing
     */
    public BatchingConnection(DuplexConnection source, Channel channel) {
        super(source);
        this.channel = channel;
    }

    @Override
    public void sendFrame(int streamId, ByteBuf frame) {
        frames.add(frame);
        scheduleBatch();
    }

    @Override
    public void sendErrorAndClose(RSocketErrorException error) {
        onLoop(() -> source.sendErrorAndClose(error)); // runs after any batch of frames that is already scheduled
    }

    private void scheduleBatch() {
        if (scheduled.compareAndSet(false, true)) {
            onLoop(this::writeBatch);
        }
    }

    private void onLoop(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException shutDown) { // the event loop has shut down and closed the channel
            scheduled.set(false);
            for (ByteBuf frame = frames.poll(); frame != null; frame = frames.poll()) {
                frame.release();
            }
        }
    }

    private void writeBatch() {
        scheduled.set(false);
        for (int written = 0; written < BATCH_FRAMES_MAX; written++) {
            ByteBuf frame = frames.poll();
            if (frame == null) {
                break;
            }
            writeFrame(frame);
        }
        channel.flush();
        if (!frames.isEmpty()) {
            scheduleBatch();
        }
    }

    private void writeFrame(ByteBuf frame) {
        try {
            int length = frame.readableBytes();
            int copied = length <= COPIED_BYTES_MAX ? length : 0;
            ByteBuf head = channel.alloc().ioBuffer(FrameLengthCodec.FRAME_LENGTH_SIZE + copied);
            write(head.writeMedium(length).writeBytes(frame, copied));
            if (frame.isReadable()) {
                write(frame.retain());
            }
        } catch (OutOfMemoryError noBuffer) {
            dispose(); // the stream must not continue after a missing frame
            throw noBuffer;
        } finally {
            frame.release();
        }
    }

    private void write(ByteBuf bytes) {
        channel.write(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }
}
