package io.fluxkeeper.client.connection;

import io.rsocket.DuplexConnection;
import io.rsocket.transport.ClientTransport;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;

/**
 * A transport that reports linkage errors to the client's loop. Reactor would otherwise rethrow these errors to Netty,
 * which only logs them.
 */
final class ReportingTransport implements ClientTransport {
    private final ClientTransport transport;
    private final ClientLoop loop;

    ReportingTransport(ClientTransport transport, ClientLoop loop) {
        this.transport = transport;
        this.loop = loop;
    }

    @Override
    public int maxFrameLength() {
        return transport.maxFrameLength();
    }

    @Override
    public Mono<DuplexConnection> connect() {
        return new Mono<>() {
            @Override
            public void subscribe(CoreSubscriber<? super DuplexConnection> actual) {
                transport.connect().subscribe(new Reporting(actual));
            }
        };
    }

    private final class Reporting implements CoreSubscriber<DuplexConnection> {
        private final CoreSubscriber<? super DuplexConnection> actual;

        Reporting(CoreSubscriber<? super DuplexConnection> actual) {
            this.actual = actual;
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            actual.onSubscribe(subscription);
        }

        @Override
        public void onNext(DuplexConnection connection) {
            try {
                actual.onNext(connection);
            } catch (LinkageError linkageError) {
                connection.dispose();
                loop.reportLinkageError(linkageError);
            }
        }

        @Override
        public void onError(Throwable error) {
            actual.onError(error);
        }

        @Override
        public void onComplete() {
            actual.onComplete();
        }
    }
}
