package io.fluxkeeper.core.protocol;

import java.util.List;

/**
 * The end of an error message with which a removed peer names the members' client addresses. It is text because the frame
 * that closes an RSocket connection carries nothing else, and because older clients then show it to their users.
 */
public final class Referral {

    private static final String PREFIX = "; the members are at ";

    private Referral() {}

    /** @param addresses each as {@code HOST:PORT}; if there are none, the message stays as it is */
    public static String append(String message, List<String> addresses) {
        return addresses.isEmpty() ? message : message + PREFIX + String.join(",", addresses);
    }

    /** Returns the addresses at the end of the message without validating them; empty if it has none. */
    public static List<String> addressesIn(String message) {
        int start = message.lastIndexOf(PREFIX);
        return start < 0
                ? List.of()
                : List.of(message.substring(start + PREFIX.length()).split(",", -1));
    }
}
