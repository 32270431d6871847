package io.fluxkeeper.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The dependency rules of core: which packages may import which, and which APIs core must never use. */
class ArchitectureTest {
    private static final JavaClasses CORE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.fluxkeeper.core");

    @Test
    void coreClassesAreImported() {
        assertThat(CORE.size()).isGreaterThan(100);
        assertThat(CORE.contain("io.fluxkeeper.core.replica.Replica")).isTrue();
    }

    @Test
    void theReplicasPackagesHaveNoCycle() {
        slices().matching("io.fluxkeeper.core.(**)")
                .should()
                .beFreeOfCycles()
                .check(CORE.that(JavaClass.Predicates.resideInAPackage("io.fluxkeeper.core.replica..")));
    }

    @Test
    void coreTouchesNoThreadSocketReactorOrLogger() {
        noClasses()
                .that()
                .resideInAPackage("io.fluxkeeper.core..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "reactor..",
                        "io.rsocket..",
                        "io.netty..",
                        "java.net..",
                        "java.util.concurrent..",
                        "org.slf4j..",
                        "java.util.logging..",
                        "io.micrometer..")
                .orShould()
                .dependOnClassesThat()
                .areAssignableTo(Thread.class)
                .check(CORE);
    }

    @Test
    void coreReadsNoClockAndDrawsNoRandomNumber() {
        noClasses()
                .that()
                .resideInAPackage("io.fluxkeeper.core..")
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("java.time..")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.Random")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.security.SecureRandom")
                .orShould()
                .callMethod(Math.class, "random")
                .check(CORE);
    }

    @Test
    void allBudgetsDeriveFromOneReadingOfTheHeapSize() {
        noClasses()
                .that()
                .doNotHaveSimpleName("MemoryBudgets")
                .should()
                .callMethod(Runtime.class, "maxMemory")
                .check(CORE);
    }

    @Test
    void consensusDoesNotDependOnZnodesSessionsOrClients() {
        noClasses()
                .that()
                .resideInAPackage("io.fluxkeeper.core.consensus..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.fluxkeeper.core.znode..",
                        "io.fluxkeeper.core.session..",
                        "io.fluxkeeper.core.watch..",
                        "io.fluxkeeper.core.protocol..",
                        "io.fluxkeeper.core.replica..",
                        "io.fluxkeeper.core.state..",
                        "io.fluxkeeper.core.tree..",
                        "io.fluxkeeper.core.journal..",
                        "io.fluxkeeper.core.store..")
                .check(CORE);
    }

    @Test
    void onlyTheStorePackageDependsOnMvStore() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.fluxkeeper.core.store..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.h2..")
                .check(CORE);
    }

    @Test
    void clientProtocolDoesNotDependOnServerInternals() {
        noClasses()
                .that()
                .resideInAPackage("io.fluxkeeper.core.protocol..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.fluxkeeper.core.consensus..",
                        "io.fluxkeeper.core.replica..",
                        "io.fluxkeeper.core.state..",
                        "io.fluxkeeper.core.tree..",
                        "io.fluxkeeper.core.session..",
                        "io.fluxkeeper.core.watch..",
                        "io.fluxkeeper.core.journal..",
                        "io.fluxkeeper.core.store..")
                .check(CORE);
    }

    /** The order is the one listed in core/docs/internals/architecture.md. */
    @Test
    void packagesDependOnlyOnLowerLayers() {
        List<String> order = List.of(
                "rules",
                "memory",
                "binary",
                "value",
                "znode",
                "protocol",
                "layout",
                "revert",
                "consensus",
                "journal",
                "store",
                "tree",
                "session",
                "watch",
                "undo",
                "past",
                "timeline",
                "valuestore",
                "state",
                "repair",
                "scrub",
                "backup",
                "admission",
                "replica",
                "worker");
        for (int i = 0; i < order.size(); i++) {
            String[] later = order.subList(i + 1, order.size()).stream()
                    .map(name -> "io.fluxkeeper.core." + name + "..")
                    .toArray(String[]::new);
            if (later.length > 0) {
                noClasses()
                        .that()
                        .resideInAPackage("io.fluxkeeper.core." + order.get(i) + "..")
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(later)
                        .check(CORE);
            }
        }
    }

    /** Replicated rules can never change, so they must not use code that can. */
    @Test
    void replicatedStateDoesNotDependOnReadingThePastOrOnTheTimeline() {
        noClasses()
                .that()
                .resideInAnyPackage("io.fluxkeeper.core.undo..", "io.fluxkeeper.core.state..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.fluxkeeper.core.past..", "io.fluxkeeper.core.timeline..")
                .check(CORE);
    }

    /** Clients are served by one set of rules, so code that serves them has no reason to know another. */
    @Test
    void onlyExecutionAndStorageKnowTheRulesOfOlderVersions() {
        noClasses()
                .that()
                .resideOutsideOfPackages(Stream.of(
                                "rules",
                                "journal",
                                "store",
                                "tree",
                                "session",
                                "watch",
                                "undo",
                                "valuestore",
                                "state",
                                "backup")
                        .map(name -> "io.fluxkeeper.core." + name)
                        .toArray(String[]::new))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.fluxkeeper.core.rules")
                .check(CORE);
    }

    @Test
    void statePackageDoesNotDependOnReplica() {
        noClasses()
                .that()
                .resideInAPackage("io.fluxkeeper.core.state..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.fluxkeeper.core.replica..")
                .check(CORE);
    }

    @Test
    void replicaContractDoesNotDependOnItsImplementation() {
        noClasses()
                .that()
                .resideInAPackage("io.fluxkeeper.core.replica.contract")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.fluxkeeper.core.replica")
                .check(CORE);
    }
}
