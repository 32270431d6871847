package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaPaths;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Validates a quota before it is logged. A malformed quota would be stored but never enforced, and the
 * operator would wrongly believe that it is in effect.
 */
final class QuotaChecks {
    private static final String EXAMPLE =
            new String(new QuotaLimits(80L, null, 100L, null).toBytes(), StandardCharsets.UTF_8);

    private QuotaChecks() {}

    /**
     * Returns why a write of quota limits is rejected; null if the limits are valid or the operation writes no limits.
     */
    static WriteChecks.@Nullable WriteRejection check(Operation operation) {
        String path = operation.target();
        if (!QuotaPaths.isLimits(path)) {
            return null; // the common case
        }
        byte[] data;
        if (operation instanceof Operation.SetData set) {
            data = set.data();
        } else if (operation instanceof Operation.Create create
                && !create.mode().isSequential()) {
            data = create.data();
        } else {
            return null;
        }
        if (QuotaPaths.limitedBy(path) == null) {
            return new WriteChecks.WriteRejection(
                    ErrorCode.BAD_ARGUMENTS, path, "a quota cannot be set on the root or within /zookeeper");
        }
        return QuotaLimits.parse(data) != null
                ? null
                : new WriteChecks.WriteRejection(
                        ErrorCode.BAD_ARGUMENTS,
                        path,
                        "the data of " + path + " must look like " + EXAMPLE + "; use -1 for no limit");
    }
}
