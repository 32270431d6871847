package io.fluxkeeper.server.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive names every library that it bundles, and has the whole text of its licence. */
class LicensesIT {
    private static final Pattern LIBRARY =
            Pattern.compile("(?m)^ +((?:\\([^)]+\\) )+).*\\(([\\w.-]+):([\\w.-]+):\\d\\S* - ");
    private static final Pattern WEBJAR =
            Pattern.compile("<groupId>(org\\.webjars[\\w.]*)</groupId>\\s*<artifactId>([^<]+)<");

    /** A clause of each licence, by a part of its name. A notice that only links to the licence lacks the clause. */
    private static final Map<String, String> CLAUSES = Map.of(
            "Apache", "TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION",
            "BSD", "Redistributions in binary form must reproduce the above copyright",
            "MIT", "Permission is hereby granted, free of charge",
            "Bouncy Castle", "The Legion of the Bouncy Castle Inc.",
            "EPL-2.0", "THE ACCOMPANYING PROGRAM IS PROVIDED UNDER THE TERMS OF THIS ECLIPSE",
            "MPL 2.0", "This Source Code Form is subject to the terms of the Mozilla Public License, v. 2.0");

    @TempDir
    static Path home;

    @BeforeAll
    static void unpack() throws IOException {
        ReleaseArchive.unpack(home);
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "cli"})
    void everyJavaLibraryHasItsText(String program) throws IOException {
        String list = Files.readString(home.resolve("licenses/" + program + "/THIRD-PARTY.txt"));
        List<MatchResult> libraries = LIBRARY.matcher(list).results().toList();
        List<String> lacking = new ArrayList<>();
        for (MatchResult library : libraries) {
            String texts = String.join(
                    " ",
                    texts(
                            "licenses/standard",
                            "licenses/projects/" + library.group(2),
                            "licenses/" + program + "/" + library.group(3)));
            boolean found = CLAUSES.entrySet().stream()
                    .anyMatch(
                            clause -> library.group(1).contains(clause.getKey()) && texts.contains(clause.getValue()));
            if (!found && !library.group(2).startsWith("org.webjars")) {
                lacking.add(library.group(2) + ":" + library.group(3) + " " + library.group(1));
            }
        }

        assertThat(libraries)
                .hasSize((int) list.lines().filter(line -> line.startsWith(" ")).count());
        assertThat(libraries).isNotEmpty();
        assertThat(lacking)
                .as("libraries whose text must be added to src/package/licenses")
                .isEmpty();
    }

    @Test
    void everyLibraryOfTheConsoleIsNamedAndHasItsText() throws IOException {
        List<String> webJars = WEBJAR.matcher(Files.readString(Path.of("pom.xml")))
                .results()
                .map(webJar -> "(" + webJar.group(1) + ":" + webJar.group(2) + ":")
                .toList();

        assertThat(home.resolve("licenses/server/THIRD-PARTY.txt"))
                .content()
                .as("src/package/console-libraries.txt must name every WebJar")
                .contains(webJars);
        try (JarFile jar = new JarFile(home.resolve("lib/fluxkeeper-server.jar").toFile())) {
            List<String> bundled = new ArrayList<>();
            for (var entry : jar.stream().toList()) {
                if (entry.getName().matches("console/[^/]+/LICENSE[^/]*")) {
                    bundled.add(oneLine(jar.getInputStream(entry).readAllBytes()));
                }
            }
            assertThat(bundled).as("the licence of each WebJar").hasSameSizeAs(webJars);
            assertThat(texts("licenses/server")).containsAll(bundled);
        }
    }

    private static List<String> texts(String... directories) throws IOException {
        List<String> texts = new ArrayList<>();
        for (Path directory :
                Stream.of(directories).map(home::resolve).filter(Files::exists).toList()) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    texts.add(oneLine(Files.readAllBytes(file)));
                }
            }
        }
        return texts;
    }

    private static String oneLine(byte[] text) {
        return new String(text, UTF_8).replaceAll("\\s+", " ");
    }
}
