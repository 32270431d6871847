package io.fluxkeeper.client;

import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaUse;

/**
 * The quota of a subtree.
 *
 * @param limits the configured limits
 * @param use the usage at the time of the read
 */
public record Quota(QuotaLimits limits, QuotaUse use) {}
