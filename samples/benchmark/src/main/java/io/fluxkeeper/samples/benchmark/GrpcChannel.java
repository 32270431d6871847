package io.fluxkeeper.samples.benchmark;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** gRPC calls over one plaintext HTTP/2 connection. Each call's status is checked. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the stream, which fails the call
final class GrpcChannel {
    private static final EventLoopGroup LOOPS = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int MESSAGE_BYTES_MAX = 64 << 20;

    /** A message begins with a flag for compression, and its length. */
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    private static final int FLUSHES_MERGED_MAX = 256;

    private final String address;
    private final Channel connection;

    GrpcChannel(String address) {
        this.address = address;
        String[] parts = address.split(":", 2);
        connection = new Bootstrap()
                .group(LOOPS)
                .channel(NioSocketChannel.class)
                .handler(new Http2Initializer())
                .connect(parts[0], Integer.parseInt(parts[1]))
                .syncUninterruptibly()
                .channel();
    }

    /**
     * Makes a unary gRPC call, and discards the response.
     *
     * @param method the method's path, such as {@code /package.Service/Method}
     */
    Mono<Void> call(String method, ProtobufMessage request) {
        return Mono.create(result -> open(new Call(method, request.toBytes(), null, result), result));
    }

    /**
     * Makes a streaming gRPC call with one request. The result completes when the server ends the stream.
     *
     * @param onResponse reads each response, which is valid only during that call
     */
    Mono<Void> stream(String method, ProtobufMessage request, Consumer<ByteBuffer> onResponse) {
        return Mono.create(result -> open(new Call(method, request.toBytes(), onResponse, result), result));
    }

    private void open(ChannelHandler call, MonoSink<Void> result) {
        new Http2StreamChannelBootstrap(connection).handler(call).open().addListener(opened -> {
            if (!opened.isSuccess()) {
                result.error(opened.cause());
            }
        });
    }

    void close() {
        connection.close();
    }

    private static final class Http2Initializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            channel.pipeline()
                    .addLast(
                            new FlushConsolidationHandler(FLUSHES_MERGED_MAX, true),
                            Http2FrameCodecBuilder.forClient()
                                    .initialSettings(
                                            Http2Settings.defaultSettings().initialWindowSize(WINDOW_BYTES))
                                    .build(),
                            new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
        }
    }

    private static final class Responses extends SimpleChannelInboundHandler<ByteBuf> {
        private final Consumer<ByteBuffer> onResponse;
        private final MonoSink<Void> result;

        Responses(Consumer<ByteBuffer> onResponse, MonoSink<Void> result) {
            this.onResponse = onResponse;
            this.result = result;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext stream, ByteBuf message) {
            onResponse.accept(message.nioBuffer());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext stream, Throwable failure) {
            result.error(failure);
        }
    }

    private final class Call extends SimpleChannelInboundHandler<Object> {
        private final String method;
        private final byte[] request;

        /** Null for a unary call. */
        private final @Nullable Consumer<ByteBuffer> onResponse;

        private final MonoSink<Void> result;
        private @Nullable Http2Headers trailers;
        private volatile boolean cancelled;

        Call(String method, byte[] request, @Nullable Consumer<ByteBuffer> onResponse, MonoSink<Void> result) {
            this.onResponse = onResponse;
            this.method = method;
            this.request = request;
            this.result = result;
        }

        @Override
        public void channelActive(ChannelHandlerContext stream) {
            if (onResponse != null) {
                result.onCancel(() -> {
                    cancelled = true;
                    stream.close();
                });
                stream.pipeline()
                        .addLast(
                                new LengthFieldBasedFrameDecoder(MESSAGE_BYTES_MAX, 1, Integer.BYTES, 0, PREFIX_BYTES),
                                new Responses(onResponse, result));
            }
            stream.write(new DefaultHttp2HeadersFrame(new DefaultHttp2Headers()
                    .method("POST")
                    .scheme("http")
                    .authority(address)
                    .path(method)
                    .add("content-type", "application/grpc")
                    .add("te", "trailers")));
            ByteBuf message = stream.alloc()
                    .buffer(PREFIX_BYTES + request.length)
                    .writeBoolean(false) // not compressed
                    .writeInt(request.length)
                    .writeBytes(request);
            stream.writeAndFlush(new DefaultHttp2DataFrame(message, onResponse == null));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext stream, Object frame) {
            if (frame instanceof Http2HeadersFrame headers && headers.isEndStream()) {
                trailers = headers.headers();
                if (onResponse != null) {
                    stream.close();
                }
            } else if (frame instanceof Http2DataFrame data && onResponse != null) {
                stream.fireChannelRead(data.content().retain());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext stream) {
            if (cancelled) {
                return;
            }
            if (trailers != null && trailers.getInt("grpc-status", -1) == 0) {
                result.success();
            } else {
                result.error(new IOException(
                        method + " failed: " + (trailers == null ? "no response" : trailers.get("grpc-message"))));
            }
        }
    }
}
