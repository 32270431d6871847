package io.fluxkeeper.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.server.front.ClientLimits;
import io.fluxkeeper.server.front.FrontPort;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.LocalRequests;
import io.fluxkeeper.server.front.Operators;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;

class LocalRequestOrderTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theReplicaLearnsOfTheCloseAfterTheRequest(boolean cancelled) {
        ReplicaMailbox mailbox = new ReplicaMailbox(MailboxBounds.DEFAULT, () -> {});
        FrontServices front = FrontServices.of(mailbox, new FrontPort(), ClientLimits.DEFAULT, Operators.NONE);
        ReplicaInput request = new ReplicaInput.StoreBehind(false);
        List<ReplyHandle> handles = new ArrayList<>();
        Disposable caller = LocalRequests.submit(front, (number, handle) -> {
                    handles.add(handle);
                    return request;
                })
                .subscribe();
        if (cancelled) {
            caller.dispose();
        }
        List<ReplicaInput> order = new ArrayList<>();

        mailbox.drain(input -> {
            order.add(input);
            if (input.equals(request)) {
                handles.get(0).deliver(new ServerReply.Existence(Zxid.ZERO, null), Zxid.ZERO);
            }
        });

        assertThat(order).contains(request).last().isInstanceOf(ReplicaInput.ConnectionClosed.class);
    }
}
