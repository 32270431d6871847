package io.fluxkeeper.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.server.LogTrouble;
import io.fluxkeeper.server.config.AuditTarget;
import io.fluxkeeper.server.config.ConfigException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests where the server executable writes its audit log. */
class AuditFileTest {
    private final LoggerContext context = new LoggerContext();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        context.stop();
        System.clearProperty("fluxkeeper.audit");
        System.clearProperty("fluxkeeper.audit.file");
    }

    private void log(String line) throws Exception {
        context.setMDCAdapter(new LogbackMDCAdapter());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(getClass().getResource("/fluxkeeper-logback.xml"));
        context.getLogger("io.fluxkeeper.audit").info(line);
    }

    @Test
    void auditLinesGoToAFileInAnOwnerOnlyDirectory() throws Exception {
        Path data = directory.resolve("data");

        AuditFile.configure(new AuditTarget(true, null), data);
        log("operation=znode.set");

        assertThat(data.resolve("audit.log")).hasContent("operation=znode.set\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
                .isEqualTo("rwx------");
    }

    /** A service may have no locale, whose encoding would turn paths into question marks. */
    @Test
    void auditFileIsUtf8InAnyLocale() throws Exception {
        AuditFile.configure(new AuditTarget(true, null), directory);
        log("path=\"/zürich\"");

        assertThat(context.getLogger("io.fluxkeeper.audit").getAppender("audit"))
                .extracting("encoder.charset")
                .isEqualTo(StandardCharsets.UTF_8);
        assertThat(Files.readString(directory.resolve("audit.log"))).contains("/zürich");
    }

    @Test
    void withoutAnAuditLogThereIsNoFile() throws Exception {
        AuditFile.configure(new AuditTarget(false, null), directory);
        log("operation=znode.set");

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void failureToOpenTheAuditFileIsReportedInTheServerLog() throws Exception {
        ListAppender<ILoggingEvent> said = new ListAppender<>();
        said.start();
        Logger peer = (Logger) LoggerFactory.getLogger(LogTrouble.class);
        peer.addAppender(said);
        try {
            AuditFile.configure(new AuditTarget(true, directory), directory);
            log("operation=znode.set");

            assertThat(said.list.toString()).contains("the audit log: ", directory + " (Is a directory)");
        } finally {
            peer.detachAppender(said);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileThatLogrotateHasMovedIsOpenedAgain(boolean recreated) throws Exception {
        Path file = directory.resolve("audit.log");
        AuditFile.configure(new AuditTarget(true, file), directory);
        log("first");

        Path rotated = Files.move(file, directory.resolve("audit.log.1"));
        if (recreated) {
            Files.createFile(file);
        }

        awaitLinesIn(file);
        assertThat(rotated).content().startsWith("first");
    }

    @Test
    void aFileThatCouldNotBeOpenedIsTriedAgain() throws Exception {
        Path obstacle = Files.createFile(directory.resolve("logs"));
        Path file = obstacle.resolve("audit.log");
        AuditFile.configure(new AuditTarget(true, file), directory);
        log("lost");

        Files.delete(obstacle);

        awaitLinesIn(file);
    }

    private void awaitLinesIn(Path file) {
        await().untilAsserted(() -> {
            context.getLogger("io.fluxkeeper.audit").info("later");
            assertThat(file).content().contains("later");
        });
    }

    @Test
    void pathContainingALogPatternCharacterIsRejected() {
        assertThatThrownBy(() -> AuditFile.configure(new AuditTarget(true, null), directory.resolve("50%")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("audit: ")
                .hasMessageContaining("choose another file");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<root level='WARN'/>",
                "<logger name='io.fluxkeeper.audit' level='OFF'/>",
                "<include resource='fluxkeeper-audit-on.xml'/>"
            })
    void anOperatorsConfigurationLosesAndRepeatsNoLineEvenWhenItIsReloaded(String xml) throws Exception {
        AuditTarget target = new AuditTarget(true, directory.resolve("named.log"));
        AuditFile.configure(target, directory);
        context.setMDCAdapter(new LogbackMDCAdapter());
        load(xml);

        AuditRouting.install(context, target, directory);
        context.getLogger("io.fluxkeeper.audit").info("first");
        load(xml);
        context.getLogger("io.fluxkeeper.audit").info("second");

        assertThat(target.file()).hasContent("first\nsecond\n");
    }

    private void load(String xml) throws Exception {
        context.reset();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(new ByteArrayInputStream(
                ("<configuration>" + xml + "</configuration>").getBytes(StandardCharsets.UTF_8)));
    }
}
