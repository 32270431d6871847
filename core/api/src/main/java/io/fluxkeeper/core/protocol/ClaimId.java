package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.Zxid;

/**
 * Identifies one delivery of a queue element.
 *
 * @param element the element's name
 * @param token the transaction that claimed the element
 */
public record ClaimId(String element, Zxid token) {
    public ClaimId {
        RecipeArguments.requireElement(element);
        Fields.require(token, "token");
    }
}
