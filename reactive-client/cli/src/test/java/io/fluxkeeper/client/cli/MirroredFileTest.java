package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jna.NativeLibrary;
import com.sun.jna.NativeLong;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
class MirroredFileTest {
    private static final String ACCESS = "system.posix_acl_access";

    /** The kernel's form of {@code user::rw-,user:1234:r--,group::---,mask::r--,other::---}. */
    private static final byte[] ONE_READER = HexFormat.of()
            .parseHex("0200000001000600ffffffff02000400d204000004000000ffffffff10000400ffffffff20000000ffffffff");

    @TempDir
    Path directory;

    private static int call(String function, Path file, String attribute, byte[] value) {
        return NativeLibrary.getProcess()
                .getFunction(function)
                .invokeInt(new Object[] {file.toString(), attribute, value, new NativeLong(value.length), 0});
    }

    private static void setAcl(Path file, String attribute) {
        Assumptions.assumeTrue(call("setxattr", file, attribute, ONE_READER) == 0, "the file system has no ACLs");
    }

    private static byte[] aclOf(Path file) {
        byte[] value = new byte[256];
        return Arrays.copyOf(value, Math.max(0, call("getxattr", file, ACCESS, value)));
    }

    @Test
    void theAclIsKept() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "longer than the new value");
        setAcl(file, ACCESS);

        new MirroredFile(file, false).update(new byte[] {'x'});

        assertThat(aclOf(file)).isEqualTo(ONE_READER);
        assertThat(file).hasContent("x");
        assertThat(directory.toFile().list()).containsExactly("secret");
    }

    @Test
    void aDeletedFileComesBackWithItsModeAndAclInAnotherProcess() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);

        assertThat(new MirroredFile(file, false).update(null)).isTrue();
        assertThat(new MirroredFile(file, false).update(null)).isFalse();
        assertThat(file).doesNotExist();
        assertThat(directory.toFile().listFiles())
                .allSatisfy(left -> assertThat(left).isEmpty());
        new MirroredFile(file, false).update(new byte[] {'x'});

        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(old.permissions());
        assertThat(directory.toFile().list()).containsExactly("secret");

        setAcl(file, ACCESS);
        new MirroredFile(file, false).update(null);
        new MirroredFile(file, false).update(new byte[] {'y'});
        assertThat(aclOf(file)).isEqualTo(ONE_READER);
    }

    @ParameterizedTest
    @CsvSource({"rw-r-----, rw-------", "rw-rw-r--, rw-r--r--", "rw----r--, rw-------"})
    void anotherGroupGainsNothing(String mode, String narrowed) {
        assertThat(MirroredFile.forAnotherGroup(PosixFilePermissions.fromString(mode)))
                .isEqualTo(PosixFilePermissions.fromString(narrowed));
    }

    @Test
    void onlyANewFileInheritsTheDefaultAcl() throws IOException {
        Path old = Files.writeString(directory.resolve("old"), "old");
        setAcl(directory, "system.posix_acl_default");

        new MirroredFile(old, false).update(new byte[] {'x'});
        new MirroredFile(directory.resolve("new"), false).update(new byte[] {'x'});

        assertThat(aclOf(old)).isEmpty();
        assertThat(aclOf(directory.resolve("new"))).isEqualTo(ONE_READER);
    }
}
