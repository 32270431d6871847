package io.fluxkeeper.samples.liveconfig;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.web.server.reactive.context.ReactiveWebServerApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.NestedRuntimeException;
import org.springframework.http.client.ReactorResourceFactory;
import tools.jackson.databind.ObjectMapper;

/** Serves a page that shows configuration and members live, until it is ended with Ctrl+C. */
@SpringBootApplication(proxyBeanMethods = false)
public class LiveConfig {
    private static final Map<String, Object> PROPERTIES = Map.of(
            "server.address", "127.0.0.1",
            "server.shutdown", "immediate", // event streams would block a graceful shutdown
            "spring.main.banner-mode", "off",
            "logging.level.root", "WARN",
            "logging.level.org.springframework", "OFF"); // main reports a startup failure in one line

    public static void main(String[] args) {
        if (List.of("--help", "-h").stream().anyMatch(Arrays.asList(args)::contains)) {
            System.out.println(Options.USAGE);
            return;
        }
        try {
            printInstructions(start(Options.of(args)));
        } catch (RuntimeException failed) {
            System.err.println("live-config: " + reason(failed).getMessage());
            System.exit(1);
        }
    }

    /** Unwraps Spring's exceptions to find the underlying cause. */
    private static Throwable reason(Throwable failed) {
        Throwable cause = failed.getCause();
        return failed instanceof NestedRuntimeException && cause != null ? reason(cause) : failed;
    }

    private static ReactiveWebServerApplicationContext start(Options options) {
        SpringApplication application = new SpringApplication(LiveConfig.class);
        application.setDefaultProperties(PROPERTIES);
        application.addInitializers(
                context -> ((GenericApplicationContext) context).registerBean(Options.class, () -> options));
        return (ReactiveWebServerApplicationContext) application.run("--server.port=" + options.port());
    }

    private static void printInstructions(ReactiveWebServerApplicationContext started) {
        Ensemble ensemble = started.getBean(Ensemble.class);
        String peers = String.join(",", ensemble.addresses());
        System.out.printf(
                "Open http://127.0.0.1:%d in a browser.%n%n",
                Objects.requireNonNull(started.getWebServer()).getPort());
        System.out.printf("To start another instance: java -jar live-config.jar --connect %s%n", peers);
        System.out.println("Press Ctrl+C to stop.");
    }

    /** Skips the two-second quiet period that Netty's threads wait for at shutdown. */
    @Bean
    ReactorResourceFactory threads() {
        ReactorResourceFactory threads = new ReactorResourceFactory();
        threads.setShutdownQuietPeriod(Duration.ZERO);
        return threads;
    }

    @Bean
    Ensemble ensemble(Options options) {
        return Ensemble.of(options.peers());
    }

    @Bean
    Board board(Ensemble ensemble, ObjectMapper mapper) {
        return new Board(ensemble, mapper);
    }

    @Bean
    Pages pages(Board board) {
        return new Pages(board);
    }
}
