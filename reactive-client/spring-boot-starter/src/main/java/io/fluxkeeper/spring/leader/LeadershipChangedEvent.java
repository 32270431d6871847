package io.fluxkeeper.spring.leader;

/** Published after this instance has gained or lost an office, in that order. Listeners may block. */
public record LeadershipChangedEvent(String office, boolean leading) {}
