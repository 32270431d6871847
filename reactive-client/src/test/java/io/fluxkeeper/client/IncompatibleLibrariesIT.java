package io.fluxkeeper.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.protocol.ClientRequest.OpenSession;
import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.netty.tcp.TcpResources;

/**
 * Tests an application whose class path lacks a class or mixes incompatible versions. The failure occurs inside a
 * library on an event loop, and must reach the caller immediately, with its cause.
 */
@Tag("slow")
class IncompatibleLibrariesIT {

    @ParameterizedTest
    @CsvSource({
        "io.rsocket.frame.SetupFrameCodec, false", // RSocket needs it after connecting
        "com.fasterxml.jackson.dataformat.cbor.CBORFactory, false", // needed to encode the first request
        "com.fasterxml.jackson.dataformat.cbor.CBORParserBootstrapper, true" // needed to decode the first response
    })
    void aMissingClassEndsTheConnectingAtOnceAndIsNamed(String missing, boolean isAnswered) throws IOException {
        try (TestServer server = TestServer.start();
                ClassPath application = new ClassPath(missing)) {
            CompletableFuture<String> connecting = application.connect(server.address());
            if (isAnswered) {
                await().until(() -> connecting.isDone() || server.connectionCount() == 1);
                server.expect(OpenSession.class).reply(ClientFixture.opened(ClientFixture.zxid(1), 0, 10));
            }
            assertThat(connecting)
                    .succeedsWithin(SOON)
                    .asString()
                    .isEqualTo(ClientClosedException.class.getName()
                            + ": the client is unusable because libraries on the class path are missing or incompatible: "
                            + "java.lang.NoClassDefFoundError: " + missing.replace('.', '/'));
        }
    }

    /** Connects and returns the outcome. Loaded by {@link ClassPath}. */
    public static final class Application implements Function<String, String> {
        @Override
        public String apply(String address) {
            try {
                FluxkeeperClient client = FluxkeeperClient.builder()
                        .addresses(address)
                        .connectTimeout(SOON) // includes reloading all classes
                        .requestTimeout(SOON.multipliedBy(2))
                        .connect()
                        .block(SOON);
                return "connected, at " + client.lastSeen();
            } catch (RuntimeException failed) {
                return failed.toString();
            } finally {
                TcpResources.disposeLoopsAndConnectionsLater().block(SOON); // private to this class loader
            }
        }
    }

    /** This test's class path, minus one class. */
    private static final class ClassPath extends URLClassLoader {
        private final String missing;

        ClassPath(String missing) {
            super(
                    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                            .map(ClassPath::url)
                            .toArray(URL[]::new),
                    ClassLoader.getPlatformClassLoader());
            this.missing = missing;
        }

        private static URL url(String entry) {
            try {
                return Path.of(entry).toUri().toURL();
            } catch (MalformedURLException impossible) {
                throw new AssertionError(impossible);
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            if (name.equals(missing)) {
                throw new ClassNotFoundException(name);
            }
            return super.findClass(name);
        }

        CompletableFuture<String> connect(String address) {
            return CompletableFuture.supplyAsync(() -> {
                try {
                    @SuppressWarnings("unchecked")
                    Function<String, String> application =
                            (Function<String, String>) loadClass(Application.class.getName())
                                    .getDeclaredConstructor()
                                    .newInstance();
                    return application.apply(address);
                } catch (ReflectiveOperationException impossible) {
                    throw new LinkageError("the application itself", impossible);
                }
            });
        }
    }
}
