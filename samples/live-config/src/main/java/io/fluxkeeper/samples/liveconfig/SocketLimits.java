package io.fluxkeeper.samples.liveconfig;

import io.netty.channel.ChannelOption;
import io.netty.handler.timeout.WriteTimeoutHandler;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.stereotype.Component;

/** Limits the resources that a browser can hold by not reading from its connection. */
@Component
class SocketLimits implements WebServerFactoryCustomizer<NettyReactiveWebServerFactory> {
    /**
     * The size of each socket's send buffer. Without this limit, the kernel would buffer megabytes of stale events for
     * a slow browser.
     */
    private static final int SEND_BUFFER_BYTES = 64 * 1024;

    /** A browser that takes this long to accept one event is disconnected. It reconnects automatically. */
    private static final int WRITE_SECONDS_MAX = 60;

    @Override
    public void customize(NettyReactiveWebServerFactory factory) {
        factory.addServerCustomizers(server -> server.childOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES)
                .doOnConnection(browser -> browser.addHandlerLast(new WriteTimeoutHandler(WRITE_SECONDS_MAX))));
    }
}
