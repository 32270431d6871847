package io.fluxkeeper.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.spring.leader.LeaderOnly;
import io.fluxkeeper.spring.shop.Chores;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.PriorityOrdered;

/** {@code @LeaderOnly} takes effect, or the application is told where it does not. */
@ExtendWith(OutputCaptureExtension.class)
class UnguardedMethodsTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    static class Job {
        @LeaderOnly
        public void run() {}

        @LeaderOnly
        public void shutdown() {}
    }

    static class Early extends Job {}

    record Processor(Early early) implements BeanPostProcessor, PriorityOrdered {
        @Override
        public int getOrder() {
            return 0;
        }
    }

    @LeaderOnly
    @Retention(RetentionPolicy.RUNTIME)
    @interface Nightly {}

    @Nightly
    static class WholeClass {}

    static class Inherits extends Chores {}

    abstract static class Template {
        void everyNight() {
            step();
        }

        abstract void step();
    }

    static class Steps extends Template {
        @LeaderOnly
        @Override
        void step() {}

        Object later() {
            return new Object() {
                @Override
                public String toString() {
                    step();
                    return "";
                }
            };
        }

        @LeaderOnly
        void guardedCaller() {
            new Thread() {
                @Override
                public void run() {
                    step();
                }
            }.start();
        }
    }

    @Import({Early.class, WholeClass.class, Inherits.class, Steps.class})
    static class Application {
        @Bean
        static Processor processor(Early early) {
            return new Processor(early);
        }

        @Bean(initMethod = "run")
        Job job() {
            return new Job();
        }
    }

    @Test
    void startupNamesEveryPlaceThatRunsOnEveryInstance(CapturedOutput output) {
        stage.start(Application.class);

        List<String> warnings = output.getAll()
                .lines()
                .filter(line -> line.contains("runs on every instance"))
                .toList();
        List<String> places = List.of(
                "$Early)",
                "$WholeClass,",
                "Chores.sweep,",
                "$Steps.everyNight calls",
                "$Steps.later calls",
                "$Job.run,",
                "$Job.shutdown,");
        assertThat(places).allSatisfy(place -> assertThat(warnings).anyMatch(line -> line.contains(place)));
        assertThat(warnings).hasSameSizeAs(places);
    }

    @Test
    void startupSaysThatADisabledStarterSkipsTheMethods(CapturedOutput output) {
        stage.start(Job.class, "fluxkeeper.enabled=false");

        assertThat(output.getAll()).contains("$Job never run, because fluxkeeper.enabled is false");
    }
}
