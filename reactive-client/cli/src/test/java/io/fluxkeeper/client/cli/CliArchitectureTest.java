package io.fluxkeeper.client.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.PrintStream;
import java.time.Clock;
import java.time.Instant;
import java.util.Date;

/** The import rules of the command line. */
@AnalyzeClasses(packages = "io.fluxkeeper.client.cli", importOptions = ImportOption.DoNotIncludeTests.class)
class CliArchitectureTest {

    /** A command that printed to a stream directly would pass other clients' escape sequences to the terminal. */
    @ArchTest
    static final ArchRule commandsPrintThroughTerminalOutput = noClasses()
            .that()
            .haveSimpleNameEndingWith("Command")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(PrintStream.class);

    @ArchTest
    static final ArchRule nothingReadsTheWallClock = noClasses()
            .that()
            .doNotHaveSimpleName("RecipeText") // prints the ages of znodes, on which no decision depends
            .and()
            .doNotHaveSimpleName("PastPointConverter") // resolves ages and times of day
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Clock.class, Date.class);
}
