package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Access control lists as people write them, which is as ZooKeeper's command line has them. */
record AclText(List<Acl> acl) {
    static final String FORM = "SCHEME:ID:PERMISSIONS[,...]";

    /** Null for open to all. */
    @Nullable List<Acl> unlessOpen() {
        return acl.equals(List.of(Acl.OPEN)) ? null : acl;
    }

    /** Null is open to all. */
    static String of(@Nullable List<Acl> acl) {
        return AclFormat.format(orOpen(acl));
    }

    static List<Acl> orOpen(@Nullable List<Acl> acl) {
        return acl == null ? List.of(Acl.OPEN) : acl;
    }

    /** Also reads the lines that {@code getacl} prints. */
    static final class Converter implements ITypeConverter<AclText> {
        @Override
        public AclText convert(String text) {
            try {
                return new AclText(AclFormat.parseLines(text));
            } catch (IllegalArgumentException malformed) {
                throw new TypeConversionException(malformed.getMessage());
            }
        }
    }
}
