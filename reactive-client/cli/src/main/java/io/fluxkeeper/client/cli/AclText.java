package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.Acls;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** An ACL in the text form of ZooKeeper's command line. */
record AclText(List<Acl> acl) {
    static final String FORM = "SCHEME:ID:PERMISSIONS[,...]";

    /** Returns the ACL, or null if it is the open ACL. */
    @Nullable List<Acl> unlessOpen() {
        return acl.equals(List.of(Acl.OPEN)) ? null : acl;
    }

    /** Formats an ACL; null stands for the open ACL. */
    static String of(@Nullable List<Acl> acl) {
        return AclFormat.format(Acls.explicit(acl));
    }

    /** Parses an ACL, including the multi-line form that {@code getacl} prints. */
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
