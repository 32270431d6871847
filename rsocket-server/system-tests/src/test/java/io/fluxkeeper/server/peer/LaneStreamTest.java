package io.fluxkeeper.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.PeerMessage.Lane;
import io.fluxkeeper.link.DemandLimit;
import io.netty.channel.embedded.EmbeddedChannel;
import io.rsocket.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

class LaneStreamTest {
    @Test
    void theLinkClosesBeforeRSocketWouldStopForwardingItsDemand() {
        List<String> closeReasons = new ArrayList<>();
        PeerSlot slot = new PeerSlot(new PeerId(2), new TestMailbox(), new AtomicLong(), null, () -> {}, down -> {});
        PeerLink link = new PeerLink(null, slot, new EmbeddedChannel().eventLoop(), 0, "", closeReasons::add);
        LaneStream lane = new LaneStream(link, Lane.LOG, null);
        AtomicLong forwarded = new AtomicLong();
        Flux.<Payload>never().doOnRequest(forwarded::addAndGet).subscribe(lane); // requests the hello frame

        lane.request(Integer.MAX_VALUE - 2);
        assertThat(closeReasons).isEmpty();

        lane.request(1);
        assertThat(closeReasons).containsExactly(DemandLimit.REACHED);
        assertThat(forwarded).hasValue(Integer.MAX_VALUE - 1);
    }
}
