package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.spring.integration.FluxkeeperLockRegistry;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

/** Adding the starter does not change what the application's other libraries do. */
@Tag("slow")
class OtherLibrariesTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    @EnableAutoConfiguration
    static class Application {
        public static void main(String[] arguments) {
            try (ConfigurableApplicationContext started = SpringApplication.run(Application.class, arguments)) {
                started.getBean(LockRegistry.class);
            }
        }
    }

    /** The order stands for a package name that sorts after the starter's. */
    @AutoConfigureOrder(1)
    static class Library {
        @Bean
        @ConditionalOnMissingBean
        LockRegistry libraryRegistry() {
            return new DefaultLockRegistry();
        }

        @Bean
        @ConditionalOnMissingBean
        LockProvider libraryProvider() {
            return wanted -> Optional.empty();
        }

        @Bean
        @ConditionalOnMissingBean
        AutoServiceRegistration libraryRegistration() {
            return new AutoServiceRegistration() {};
        }
    }

    @ImportAutoConfiguration(Library.class)
    static class WithLibrary {}

    @Test
    void conditionalBeansOfOtherLibrariesTakePrecedence() {
        ConfigurableApplicationContext application = stage.start(WithLibrary.class);

        assertThat(Stream.of(LockRegistry.class, LockProvider.class, AutoServiceRegistration.class)
                        .flatMap(type -> Stream.of(application.getBeanNamesForType(type))))
                .containsExactly("libraryRegistry", "libraryProvider", "libraryRegistration");
    }

    /** Its order is that of most libraries. */
    static class Consumer {
        @Bean
        @ConditionalOnBean({LockRegistry.class, LockProvider.class})
        Runnable lockedJob() {
            return () -> {};
        }
    }

    @ImportAutoConfiguration(Consumer.class)
    static class WithConsumer {}

    @Test
    void librariesThatNeedALockBeanSeeThoseOfTheStarter() {
        assertThat(stage.start(WithConsumer.class).containsBean("lockedJob")).isTrue();
    }

    static class Selector implements ImportSelector {
        @Override
        public String[] selectImports(AnnotationMetadata importing) {
            return new String[] {Library.class.getName()};
        }
    }

    @Import(Selector.class)
    static class SelectingLibrary {}

    @ImportAutoConfiguration(SelectingLibrary.class)
    static class WithSelectingLibrary {}

    @Test
    void aLockBeanThatALibrarysSelectorImportsTakesPrecedence() {
        assertThat(stage.start(WithSelectingLibrary.class).getBeanNamesForType(LockRegistry.class))
                .containsExactly("libraryRegistry");
    }

    static class DisabledLibrary {
        @Bean
        @ConditionalOnProperty("library.enabled")
        DefaultLockRegistry libraryRegistry() {
            return new DefaultLockRegistry();
        }
    }

    @ImportAutoConfiguration(DisabledLibrary.class)
    static class WithDisabledLibrary {}

    @Test
    void theStarterSuppliesALockBeanThatALibraryDeclaresButDoesNotDefine() {
        assertThat(stage.start(WithDisabledLibrary.class).getBean(LockRegistry.class))
                .isInstanceOf(FluxkeeperLockRegistry.class);
    }

    @Test
    void anApplicationWithMessagingStartsWithoutAWebStack(@TempDir Path directory) throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !Path.of(entry)
                        .getFileName()
                        .toString()
                        .matches(".*(spring-web|spring-cloud|reactor-netty-http|actuator|health|migrator|jasypt).*"))
                .collect(Collectors.joining(File.pathSeparator));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        classPath,
                        Application.class.getName(),
                        "--fluxkeeper.addresses=" + stage.address())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.onExit()).succeedsWithin(SOON);
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
