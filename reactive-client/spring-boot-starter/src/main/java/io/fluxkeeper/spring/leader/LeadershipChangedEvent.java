package io.fluxkeeper.spring.leader;

/**
 * Published after this instance has gained or lost leadership. Events are delivered in order, and listeners may block.
 */
public record LeadershipChangedEvent(String office, boolean leading) {}
