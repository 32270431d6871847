package io.fluxkeeper.spring.shop;

import io.fluxkeeper.spring.leader.LeaderOnly;

/** A base class whose method a proxy in another package cannot override. */
public class Chores {
    @LeaderOnly
    void sweep() {}
}
