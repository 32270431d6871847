package io.fluxkeeper.samples.applications;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;

/** Builds the applications named {@code gradle-*}, with the Gradle on the PATH. */
final class GradleBuild {
    private static final File LOG = new File("target/gradle.log");

    private static boolean built;

    private GradleBuild() {}

    static synchronized void runOnce() throws IOException, InterruptedException {
        if (built) {
            return;
        }
        ProcessBuilder command = new ProcessBuilder(
                "gradle",
                "--no-daemon",
                "--parallel",
                "--max-workers=6", // most of the time goes to downloads
                "--no-problems-report",
                "--project-dir=gradle",
                "--project-cache-dir=" + new File("target/gradle").getAbsolutePath(),
                "-Dorg.gradle.jvmargs=-XX:TieredStopAtLevel=1",
                "classpath");
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process gradle = command.redirectErrorStream(true).redirectOutput(LOG).start();
        try {
            built = gradle.waitFor() == 0;
        } finally {
            gradle.destroyForcibly();
        }
        assertThat(built).as(Files.readString(LOG.toPath())).isTrue();
    }
}
