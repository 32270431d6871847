package io.fluxkeeper.client;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import reactor.core.publisher.Hooks;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** The import rules of the client. */
@AnalyzeClasses(
        packages = {"io.fluxkeeper.client", "io.fluxkeeper.link"},
        importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String CLIENT = "io.fluxkeeper.client";

    /**
     * The layers from the bottom up, as in core/docs/internals/architecture.md, with their subpackages and their classes of the top
     * package. That package spans several layers, because its public types are released. Its other classes are the facade.
     */
    private enum Layer {
        VALUES(
                "support FluxkeeperException ChildrenSpec Codec CreateSpec Freshness ObserveSpec Outcome PeerStatus Quota"
                        + " SessionEvent SessionState TreeEvent WatchSpec Znode ZnodeAcl ZnodeHistory"),
        CONNECTION("connection"),
        WATCHES("watch"),
        SESSION("session ClientOptions"),
        CALLS("call past"),
        FACADE(""),
        RECIPES("recipe"),
        TOOLS("inspect options");

        private final String members;

        Layer(String members) {
            this.members = members;
        }
    }

    @ArchTest
    static void theRulesSeeTheClient(JavaClasses all) {
        assertThat(all.contain(FluxkeeperClient.class)).isTrue();
    }

    @ArchTest
    static final ArchRule theClientKnowsOnlyTheValuesOfCore = noClasses()
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.fluxkeeper.core.consensus..",
                    "io.fluxkeeper.core.journal..",
                    "io.fluxkeeper.core.store..",
                    "io.fluxkeeper.core.replica..",
                    "io.fluxkeeper.core.session..",
                    "io.fluxkeeper.core.watch..",
                    "io.fluxkeeper.server.."));

    @ArchTest
    static final ArchRule linksKnowNothingOfWhatTheyCarry = noClasses()
            .that()
            .resideInAPackage("io.fluxkeeper.link..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.fluxkeeper.client..", "io.fluxkeeper.core.."));

    @ArchTest
    static final ArchRule recipesCanBeReplayedFromASeed = noClasses()
            .that()
            .resideInAnyPackage("io.fluxkeeper.client.recipe..", "io.fluxkeeper.client.call..")
            .should()
            .callMethod(Retry.class, "backoff", long.class, Duration.class)
            .orShould()
            .callMethod(UUID.class, "randomUUID")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Random.class)
            .because("recipes get random numbers and pauses from RandomSource, which a simulation seeds");

    /** Queues need the time of day for delayed items, and get it from their scheduler. */
    @ArchTest
    static final ArchRule nothingReadsTheWallClock = noClasses()
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Clock.class, Date.class);

    @ArchTest
    static void classesDependOnlyOnTheirOwnAndLowerLayers(JavaClasses all) {
        assertThat(all.stream()
                        .filter(ArchitectureTest::isClient)
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .filter(use -> isClient(use.getTargetClass())
                                && layerOf(use.getTargetClass()).compareTo(layerOf(use.getOriginClass())) > 0)
                        .map(Dependency::getDescription))
                .isEmpty();
    }

    private static boolean isClient(JavaClass type) {
        return type.getPackageName().startsWith(CLIENT);
    }

    private static Layer layerOf(JavaClass type) {
        // The first name after the client's package: a subpackage, or a top-level class.
        String name = type.getBaseComponentType()
                .getName()
                .substring(CLIENT.length() + 1)
                .split("[.$]", 2)[0];
        String listed = name.endsWith("Exception") ? "FluxkeeperException" : name;
        return Stream.of(Layer.values())
                .filter(layer -> List.of(layer.members.split(" ")).contains(listed))
                .findFirst()
                .orElseGet(() -> {
                    assertThat(type.getPackageName())
                            .as("a package without a layer")
                            .isEqualTo(CLIENT);
                    return Layer.FACADE;
                });
    }

    @ArchTest
    static final ArchRule recipesAreMadeOfWhatApplicationsHave = noClasses()
            .that()
            .resideInAPackage("io.fluxkeeper.client.recipe..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.fluxkeeper.client.connection..",
                    "io.fluxkeeper.client.session..",
                    "io.fluxkeeper.client.watch..",
                    "io.fluxkeeper.client.cli..",
                    "io.fluxkeeper.link.."));

    @ArchTest
    static final ArchRule recipesInstallNoHooksAndReadNoStacksOrFields = noClasses()
            .that()
            .resideInAPackage("io.fluxkeeper.client.recipe..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Hooks.class, StackWalker.class, Field.class, Method.class)
            .orShould()
            .callMethod(Schedulers.class, "onScheduleHook", String.class, Function.class)
            .because("only client.support may rely on what Reactor does not promise");

    @ArchTest
    static final ArchRule sessionsAndWatchesAreFreeOfTheTransport = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.fluxkeeper.client",
                    "io.fluxkeeper.client.call..",
                    "io.fluxkeeper.client.session..",
                    "io.fluxkeeper.client.watch..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.rsocket..", "io.netty..", "reactor.netty.."));
}
