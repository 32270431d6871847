package io.fluxkeeper.core.simulation;

/** A circumstance that a run can have in addition to the ordinary faults. {@link Scenarios} maps seeds to them. */
enum Scenario {
    /** See {@link StalledLinks}. */
    STALLED_LINKS(400_000),
    /** See {@link LastingPartitions}. */
    LASTING_PARTITIONS(500_000),
    /** See {@link UpgradeOperator}. */
    UPGRADES(1_000_000),
    /** See {@link OperatorMistakes}. */
    OPERATOR_MISTAKES(2_000_000),
    /** See {@link UnsafeRecoveries}. */
    UNSAFE_RECOVERIES(3_000_000),
    /** See {@link AclOperator}. */
    ACLS(4_000_000),
    /** Clients create parents, delete subtrees and send conditional writes. */
    RICH_WRITES(5_000_000),
    /** See {@link RunningDamage}. */
    RUNNING_DAMAGE(5_500_000),
    /** See {@link DamageWithoutQuorum}. */
    DAMAGE_WITHOUT_QUORUM(5_750_000),
    /** See {@link MembershipOperator}. */
    MEMBERSHIP_CHANGES(6_000_000),
    /** See {@link MajorityDamage}. */
    MAJORITY_DAMAGE(7_000_000),
    /** See {@link LostRow}. */
    LOST_ROW(7_500_000),
    /** See {@link Restores}. */
    RESTORES(8_000_000),
    /** See {@link Relocations}. */
    RELOCATIONS(9_000_000),
    /** See {@link LargeValues} and {@link Corruption}. */
    BLOBS(10_000_000),
    /** See {@link RecipeMix} and {@link ReadOnlyClient}. */
    RECIPES(20_000_000);

    private final long firstSeed;

    Scenario(long firstSeed) {
        this.firstSeed = firstSeed;
    }

    /** The start of this scenario's own range. Those of {@link #BLOBS} and {@link #RECIPES} add to any other seed. */
    long firstSeed() {
        return firstSeed;
    }
}
