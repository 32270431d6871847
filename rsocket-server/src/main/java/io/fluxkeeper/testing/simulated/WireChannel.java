package io.fluxkeeper.testing.simulated;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelId;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.rsocket.DuplexConnection;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.AlreadyConnectedException;
import org.jspecify.annotations.Nullable;

/** One end of a client connection, as a Netty channel. Each message is a complete frame. */
final class WireChannel extends AbstractChannel {
    static final ByteBufAllocator BUFFERS = new HeapBuffers();

    /**
     * The address that both ends report, from the documentation range (RFC 5737). It must not be a loopback address: a
     * peer accepts passwords over loopback, and would verify them on a real thread, outside the simulation.
     */
    private static final InetSocketAddress ADDRESS = new InetSocketAddress("192.0.2.1", 0);

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this).setAllocator(BUFFERS);
    private final VirtualLoop process;
    private final WireChannel other;
    private final Wire out;
    private boolean open = true;

    /** Creates both ends of a connection between two processes. This object is the end that belongs to {@code here}. */
    WireChannel(Network network, VirtualLoop here, VirtualLoop there) {
        this(network, here, there, null);
    }

    private WireChannel(Network network, VirtualLoop here, VirtualLoop there, @Nullable WireChannel first) {
        super(null, new Name(here.machine()));
        process = here;
        other = first == null ? new WireChannel(network, there, here, this) : first;
        out = network.wire(here, there, other::hangUp);
    }

    /** A custom channel id, because Netty's default ids query the machine's network interfaces. */
    private record Name(String asShortText) implements ChannelId {
        @Override
        public String asLongText() {
            return asShortText;
        }

        @Override
        public int compareTo(ChannelId id) {
            return asShortText.compareTo(id.asLongText());
        }
    }

    WireChannel otherEnd() {
        return other;
    }

    /** Registers the channel with its event loop. Must be called in the owning process, before any frame arrives. */
    DuplexConnection begin() {
        ChannelFuture _ = process.register(this);
        return new ChannelFrames(this);
    }

    void hangUp() {
        ChannelFuture _ = close();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer pending) {
        while (pending.current() instanceof ByteBuf frame) {
            if (frame.isReadable()) {
                byte[] bytes = ByteBufUtil.getBytes(frame);
                out.send(() -> other.arrived(bytes));
            }
            pending.remove();
        }
    }

    private void arrived(byte[] frame) {
        if (open) {
            pipeline().fireChannelRead(Unpooled.wrappedBuffer(frame));
        }
    }

    @Override
    protected void doClose() {
        open = false;
        out.close();
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBeginRead() {
        // Nothing to do: the simulated wire delivers frames without waiting for a read request.
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new AlreadyConnectedException();
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.tryFailure(new AlreadyConnectedException());
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop == process;
    }

    @Override
    protected SocketAddress localAddress0() {
        return ADDRESS;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return ADDRESS;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
