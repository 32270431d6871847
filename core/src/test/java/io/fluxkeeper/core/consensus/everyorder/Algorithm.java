package io.fluxkeeper.core.consensus.everyorder;

/** The rules in which Zab and Multi-Paxos differ. */
enum Algorithm {
    ZAB {
        /*
         * Two candidates may try the same epoch, but a promise counts for only one. An epoch is available once the one
         * before it has been tried.
         */
        @Override
        boolean isFree(World world, int epoch) {
            return world.peers().stream().anyMatch(peer -> peer.promised() >= epoch - 1);
        }

        @Override
        int stand(int stood, int epoch) {
            return stood | stood + 1;
        }

        /* A candidate yields to a peer with a more recent log. */
        @Override
        boolean givesWay(Peer candidate, Peer asked) {
            return asked.current() > candidate.current()
                    || asked.current() == candidate.current() && compare(asked.history(), candidate.history()) > 0;
        }

        private int compare(int one, int other) {
            int byEpoch = Integer.compare(lastEpoch(one), lastEpoch(other));
            return byEpoch != 0 ? byEpoch : Integer.compare(PackedLog.length(one), PackedLog.length(other));
        }

        private int lastEpoch(int history) {
            return history == PackedLog.EMPTY ? 0 : PackedLog.value(history, PackedLog.length(history) - 1);
        }

        @Override
        int current(int epoch) {
            return epoch;
        }

        @Override
        int learn(int known, int reported) {
            return known;
        }

        @Override
        int propose(int known, int epoch) {
            return known;
        }

        @Override
        int accept(int held, int proposed) {
            return proposed;
        }
    },

    MULTI_PAXOS {
        @Override
        boolean isFree(World world, int ballot) {
            return (world.stood() >> ballot - 1 & 1) == 0;
        }

        @Override
        int stand(int stood, int ballot) {
            return stood | 1 << ballot - 1;
        }

        @Override
        boolean givesWay(Peer candidate, Peer asked) {
            return false;
        }

        /* Unused in Multi-Paxos, where each accepted value carries its own ballot. */
        @Override
        int current(int ballot) {
            return 0;
        }

        /* For each slot, picks the value with the highest ballot. */
        @Override
        int learn(int known, int reported) {
            int best = known;
            for (int place = 0; place < PackedLog.length(reported); place++) {
                int ballot = PackedLog.acceptedIn(reported, place);
                if (ballot > PackedLog.acceptedIn(known, place)) {
                    best = PackedLog.with(best, place, ballot, PackedLog.value(reported, place));
                }
            }
            return best;
        }

        @Override
        int propose(int known, int ballot) {
            int proposed = known;
            for (int place = 0; place < PackedLog.length(known); place++) {
                proposed = PackedLog.with(proposed, place, ballot, PackedLog.value(known, place));
            }
            return proposed;
        }

        /* Values accepted in slots beyond the proposed ones are kept. */
        @Override
        int accept(int held, int proposed) {
            int replaced = (1 << 8 * PackedLog.length(proposed)) - 1;
            return held & ~replaced | proposed;
        }
    };

    abstract boolean isFree(World world, int epoch);

    /** Adds a candidacy to the bit set of past candidacies. */
    abstract int stand(int stood, int epoch);

    abstract boolean givesWay(Peer candidate, Peer asked);

    /** The current epoch that a peer records when it accepts the log of that epoch's leader. */
    abstract int current(int epoch);

    /** The log that a candidate would propose after a peer has reported its log. */
    abstract int learn(int known, int reported);

    abstract int propose(int known, int epoch);

    abstract int accept(int held, int proposed);
}
